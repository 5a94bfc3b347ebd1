/** The fast path, which matches nearly every request. */
const plainLookup = /^\/products\/\w+$/;
const storePath = /^\/(products?|orders?|lookup|cache|invalidation)(?=[/?]|$)/;

/**
 * The lookup routes that take their argument from the query string, each with the name of that query
 * parameter.
 */
const lookups = new Map([
  ['/product', { route: '/products/', parameter: 'name=' }],
  ['/lookup', { route: '/products/', parameter: 'toy_name=' }],
  ['/order', { route: '/orders/', parameter: undefined }],
]);

/** Maps the aliases of a route to the contract's URL, and drops one trailing slash. */
export function canonicalUrl(url: string, method: string): string {
  if (plainLookup.test(url) || !storePath.test(url)) return url;
  const at = url.indexOf('?');
  const path = trimmed(at < 0 ? url : url.slice(0, at));
  // A purchase without a name is rewritten to a URL that is not found, whatever its body.
  if (method !== 'GET' && method !== 'HEAD') return path === '/orders/' ? '/orders//1' : path;
  const lookup = lookups.get(path);
  if (lookup === undefined) return path.replace(/^\/(product|order)\//, '/$1s/');
  const { route, parameter } = lookup;
  const parts = trimmed(at < 0 ? '' : url.slice(at + 1)).split('&');
  const named = parameter && parts.find((part) => part.startsWith(parameter))?.slice(parameter.length);
  const subject = named ?? parts[0] ?? '';
  return route + subject.replaceAll('+', '%20').replaceAll(/[/?#]/g, encodeURIComponent);
}

const trimmed = (text: string): string => (text.endsWith('/') ? text.slice(0, -1) : text);
