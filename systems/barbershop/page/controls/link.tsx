import type { ComponentProps, MouseEvent, ReactNode } from 'react';
import { hrefOf, navigate } from '../foundation/address.ts';

/** A client-side navigation link. It does not reload the page, unless the user opens it in another tab. */
export function Link({ to, ...others }: { readonly to: string } & Omit<ComponentProps<'a'>, 'href'>) {
  const follow = (event: MouseEvent): void => {
    if (event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to);
  };
  return <a {...others} href={hrefOf(to)} onClick={follow} />;
}

/** Renders a tag of a translated message as a link. */
export const linkTo = (to: string) => (children: ReactNode) => <Link to={to}>{children}</Link>;
