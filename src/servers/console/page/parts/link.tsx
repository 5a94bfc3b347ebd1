import type { ComponentProps } from 'react';
import { navigateToPath } from '../place.ts';

/** A link inside the page. With a modifier key it opens as any other link does. */
export function Link({
  to,
  ...others
}: { readonly to: string } & Omit<ComponentProps<'a'>, 'href' | 'onClick'>) {
  return (
    <a
      {...others}
      href={to}
      onClick={(event) => {
        if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
        event.preventDefault();
        navigateToPath(to);
      }}
    />
  );
}
