import { type ReactNode, useEffect, useRef } from 'react';

let hasArrived = false;

/** A screen's heading. It takes the focus after navigation, for keyboard and screen reader users. */
export function Heading({ title, children }: { readonly title: string; readonly children?: ReactNode }) {
  const element = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${title} · Holdfast`;
    if (hasArrived) element.current?.focus({ preventScroll: true });
    hasArrived = true;
  }, [title]);
  return (
    <header className="heading">
      <h1 ref={element} tabIndex={-1}>
        {title}
      </h1>
      {children}
    </header>
  );
}

/** An empty state, which says why there is no data and what to do. */
export function EmptyState({ title, children }: { readonly title: string; readonly children?: ReactNode }) {
  return (
    <div className="nothing">
      <p>{title}</p>
      {children}
    </div>
  );
}
