import { limits } from '../limits.ts';

/** The log filters in the page's URL. */
const filterNames = ['text', 'level', 'service', 'instance', 'trace'] as const;

/** Returns the filters as parameters of a collector query. */
export function logCollectorQueryOf(given: URLSearchParams): URLSearchParams {
  return new URLSearchParams(
    filterNames.flatMap((name) => {
      const value = given.get(name);
      return value ? [[name, value]] : [];
    }),
  );
}

/** Adds the time range that the page shows, which ends now or at the selected time. */
export function withTimeRange(filter: URLSearchParams, shownMs: number | undefined): string {
  const query = new URLSearchParams(filter);
  if (shownMs === undefined) query.set('from', '15m');
  else {
    query.set('from', String(Math.round(shownMs - limits.pastMs)));
    query.set('to', String(Math.round(shownMs)));
  }
  return query.toString();
}
