import { enterPage } from './dialog-history.ts';
import { ObservableStore } from './store.ts';

/** The current route: `/chats/0a1b2c3d` for `/barbershop/chats/0a1b2c3d`. */

const base = import.meta.env.BASE_URL.replace(/\/$/, '');
const read = (): string => location.pathname.slice(base.length).replace(/\/+$/, '') || '/';

export const currentRoute: ObservableStore<string> = new ObservableStore(read());

/** The token of a link from a mail. */
export const currentFragment: ObservableStore<string> = new ObservableStore(location.hash.slice(1));

export const currentQuery: ObservableStore<string> = new ObservableStore(location.search);

function update(): void {
  currentQuery.set(location.search);
  currentRoute.set(read());
  currentFragment.set(location.hash.slice(1));
}
addEventListener('popstate', update);

export const hrefOf = (path: string): string => base + path;

export function navigate(path: string, options: { readonly replace?: boolean } = {}): void {
  if (path === currentRoute.value + currentQuery.value) return;
  enterPage(hrefOf(path), options);
  update();
}
