import type { AnchorHTMLAttributes, MouseEvent, ReactNode } from 'react';
import { go, hrefOf } from './address.ts';

interface LinkProps extends Omit<AnchorHTMLAttributes<HTMLAnchorElement>, 'href'> {
  readonly to: string;
  readonly children: ReactNode;
}

/** A link within the page. It does not reload the page, unless the user opens it in another tab. */
export function Link({ to, children, ...others }: LinkProps) {
  const follow = (event: MouseEvent): void => {
    if (event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    go(to);
  };
  return (
    <a {...others} href={hrefOf(to)} onClick={follow}>
      {children}
    </a>
  );
}
