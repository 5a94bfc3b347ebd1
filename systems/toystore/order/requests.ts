import querystring from 'node:querystring';
import { HoldfastError } from 'holdfast';
import type { JsonRouteRequest } from 'holdfast/service';
import type { ZodType, z } from 'zod';
import { integerOrText } from '../forms.ts';
import { canonicalUrl } from '../front-end/aliases.ts';
import { Purchase } from '../front-end/contract.ts';

/** Reads a purchase from `/orders/Tux/1` or `/orders?Tux/1`, or else from the body. */
export function parsePurchase({ url, body }: JsonRouteRequest): z.infer<typeof Purchase> {
  const [name, quantity] = canonicalUrl(url, 'POST')
    .split('/')
    .slice(2)
    .map((part) => querystring.unescape(part));
  const purchase = quantity === undefined ? withName(body) : { name, quantity: integerOrText(quantity) };
  return parseRequest(Purchase, purchase);
}

/** A request may call its `name` field `toy_name`. */
export function withName(body: unknown): unknown {
  const hasAlias = typeof body === 'object' && body !== null && 'toy_name' in body;
  return hasAlias ? { name: body.toy_name, ...body } : body;
}

/** Validates a request as the front end does. */
export function parseRequest<T>(schema: ZodType<T>, value: unknown): T {
  const { data, error } = schema.safeParse(value);
  if (error !== undefined) throw new HoldfastError('invalid_argument', String(error.issues[0]?.message));
  return data;
}
