import { normalisePath } from '../gateway/core/path.ts';
import type { RoutePattern } from '../gateway/core/route-table.ts';

export type PathSpelling =
  | { readonly kind: 'plain' }
  /** The gateway would read `path` instead. */
  | { readonly kind: 'alias'; readonly path: string }
  | { readonly kind: 'invalid'; readonly message: string };

/** Many clients escape a tilde in a value, although it means the same either way. */
const withTildes = (text: string): string => text.replaceAll(/%7e/gi, '~');

/**
 * Compares a path as an embedding server matches its middleware against it, which is as written, with the
 * path that the gateway reads. The value of a route's `:name` may be spelled in any way, as on the embedding
 * server's own routes.
 */
export function pathSpellingOf(written: string, route: RoutePattern | undefined): PathSpelling {
  const path = normalisePath(written);
  if (typeof path !== 'string') return { kind: 'invalid', message: path.message };
  if (written.includes('#')) return { kind: 'invalid', message: 'The path has a fragment.' };

  const servesFiles = route !== undefined && 'files' in route;
  if (servesFiles && /%2f|%5c/i.test(written)) {
    return { kind: 'invalid', message: 'The path of a file has an escaped slash.' };
  }

  const prefix = route?.prefix === '/' ? '' : (route?.prefix ?? '');
  const pattern = `${prefix}${route?.path ?? ''}`.split('/');
  const read = path.split('/');
  const segments = written.split('/');
  const isSameAt = (segment: string, index: number): boolean => {
    const declared = pattern[index];
    if (declared === undefined) return withTildes(segment) === read[index];
    return declared.startsWith(':') || segment === read[index];
  };

  const isPlain = segments.length === read.length && segments.every(isSameAt);
  return isPlain ? { kind: 'plain' } : { kind: 'alias', path };
}
