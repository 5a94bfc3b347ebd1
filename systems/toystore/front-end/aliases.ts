/** The fast path, which matches nearly every request. */
const plainLookup = /^\/products\/\w+$/;
const storePath = /^\/(products?|orders?|lookup|cache|invalidation)(?=[/?]|$)/;

/**
 * The lookup routes that take their argument from the query string, each with the names of that query
 * parameter.
 */
const lookups = new Map([
  ['/product', { route: '/products/', parameters: ['name=', 'toy_name='] }],
  ['/lookup', { route: '/products/', parameters: ['toy_name='] }],
  ['/order', { route: '/orders/', parameters: ['order_number='] }],
]);

/** Maps the aliases of a route to the contract's URL, and drops one trailing slash. */
export function canonicalUrl(url: string, method: string): string {
  if (plainLookup.test(url) || !storePath.test(url)) return url;
  const at = url.indexOf('?');
  const path = trimmed(at < 0 ? url : url.slice(0, at));
  const query = trimmed(at < 0 ? '' : url.slice(at + 1));
  return method === 'GET' || method === 'HEAD' ? lookupUrl(path, query) : purchaseUrl(path, query);
}

function lookupUrl(path: string, query: string): string {
  const lookup = lookups.get(path);
  if (lookup === undefined) return path.replace(/^\/(product|order)\//, '/$1s/');

  const parts = query.split('&');
  const named = parts.find((part) => lookup.parameters.some((parameter) => part.startsWith(parameter)));
  return lookup.route + asSegment(named?.slice(named.indexOf('=') + 1) ?? parts[0] ?? '');
}

function purchaseUrl(path: string, query: string): string {
  // A purchase without a name is rewritten to a URL that is not found, whatever its body.
  if (path === '/orders/') return '/orders//1';

  // A query with named parameters, such as a tracking tag, is not a purchase.
  const [, name, quantity = ''] = /^([^=&/]*)\/([^=&/]*)$/.exec(query) ?? [];
  return path === '/orders' && name !== undefined
    ? `/orders/${asSegment(name)}/${asSegment(quantity)}`
    : path;
}

const asSegment = (text: string): string =>
  text.replaceAll('+', '%20').replaceAll(/[/?#]/g, encodeURIComponent);

const trimmed = (text: string): string => (text.endsWith('/') ? text.slice(0, -1) : text);
