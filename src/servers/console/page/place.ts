import { observableValue, useObservable } from './live/cell.ts';

// The access token is in the cookie now. Removing it from the URL keeps it out of links and screenshots.
if (new URLSearchParams(location.search).has('token')) history.replaceState(null, '', location.pathname);

/** The current path and query: `/logs?service=toystore`. */
const place = observableValue(location.pathname + location.search);

addEventListener('popstate', () => place.set(location.pathname + location.search));

/** Navigates to a path. `replace` keeps typed input from adding a history entry per letter. */
export function navigateToPath(path: string, replace = false): void {
  if (path === place.get()) return;
  history[replace ? 'replaceState' : 'pushState'](null, '', path);
  place.set(path);
}

const pathOf = (url: string): string => url.split('?', 1)[0] ?? '/';
const queryOf = (url: string): URLSearchParams => new URLSearchParams(url.split('?')[1]);

export const usePath = (): string => pathOf(useObservable(place));
export const useUrlSearchParams = (): URLSearchParams => queryOf(useObservable(place));

/** Returns the current URL with a parameter changed or removed. */
export function withQueryParameter(name: string, value: string | undefined): string {
  const path = pathOf(place.get());
  const query = queryOf(place.get());
  if (value) query.set(name, value);
  else query.delete(name);
  const text = query.toString();
  return text === '' ? path : `${path}?${text}`;
}
