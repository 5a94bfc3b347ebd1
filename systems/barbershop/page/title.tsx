import { useEffect, useRef } from 'react';

/** True until the first navigation. */
let isArrival = true;

/** A page's heading. It takes the focus after navigation, for keyboard and screen reader users. */
export function PageHeading({ children }: { readonly children: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${children} · Barbershop`;
    if (!isArrival) heading.current?.focus({ preventScroll: true });
    isArrival = false;
  }, [children]);
  return (
    <h1 ref={heading} tabIndex={-1}>
      {children}
    </h1>
  );
}
