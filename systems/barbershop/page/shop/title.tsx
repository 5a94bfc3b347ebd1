import { useEffect, useRef } from 'react';
import { useShopState } from './shop.tsx';

/** True until the first navigation. */
let isArrival = true;

/** A page's heading. It takes the focus after navigation, for keyboard and screen reader users. */
export function PageHeading({ children }: { readonly children: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  const shop = useShopState().value;
  const site = shop?.face.title || (shop?.settings.name ?? 'Barbershop');
  useEffect(() => {
    document.title = children === site ? site : `${children} · ${site}`;
  }, [children, site]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new heading means a new page.
  useEffect(() => {
    heading.current?.closest('main')?.scrollTo(0, 0);
    if (!isArrival) heading.current?.focus({ preventScroll: true });
    isArrival = false;
  }, [children]);
  return (
    <h1 ref={heading} tabIndex={-1}>
      {children}
    </h1>
  );
}
