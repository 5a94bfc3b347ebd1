import { expect, it } from 'vitest';
import { canonicalUrl } from './aliases.ts';

it.each([
  ['GET', '/product?x=1&toy_name=Teddy+Bear/', '/products/Teddy%20Bear'],
  ['GET', '/order/?order_number=7', '/orders/7'],
  ['POST', '/orders?Teddy+Bear/2/', '/orders/Teddy%20Bear/2'],
  ['POST', '/orders?from=/shop', '/orders'],
  ['POST', '/orders/Tux/1?Lego/2', '/orders/Tux/1'],
])('%s %s means %s', (method, url, canonical) => {
  expect(canonicalUrl(url, method)).toBe(canonical);
});
