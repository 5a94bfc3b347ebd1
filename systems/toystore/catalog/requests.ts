import { HoldfastError } from 'holdfast/std';
import type { RequestId } from './core/entries.ts';
import type { Order } from './core/ledger.ts';
import { limits } from './limits.ts';

/** Parses and validates requests. */

/** Returns the name in `/product?Tux` or `/product?name=Tux`. One trailing slash is ignored. */
export function productNameFromUrl(url: string): string {
  const { searchParams } = new URL(url.replace(/\/$/, ''), 'http://catalog');
  const [bareName = ''] = searchParams.keys();
  return searchParams.get('name') ?? bareName;
}

/** Parses the body of POST /orders. Throws `invalid_argument` with the reason. */
export function parseOrder(body: unknown): Order {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw wrong('the body must be a JSON object such as {"request_id":7,"name":"Tux","quantity":1}');
  }
  const { request_id, name, quantity, settled_below = 0 } = body as Readonly<Record<string, unknown>>;
  if (typeof name !== 'string') throw wrong('name must be a text');
  if (!Number.isInteger(quantity) || (quantity as number) < 1) {
    throw wrong('quantity must be a whole number, 1 or more');
  }
  if (!isNumber(settled_below)) throw wrong('settled_below must be a whole number, 0 or more');
  return { id: requestIdOf(request_id), name, quantity: quantity as number, settledBelow: settled_below };
}

/**
 * Parses a request id: a whole number or a string. A string that spells such a number counts as that number,
 * because a URL path cannot distinguish the two.
 */
export function requestIdOf(value: unknown): RequestId {
  if (isNumber(value)) return value;
  if (typeof value === 'string' && value !== '' && value.length <= limits.requestIdCharactersMax) {
    const number = /^(0|[1-9]\d{0,15})$/.test(value) ? Number(value) : undefined;
    if (isNumber(number)) return number;
    // A lone surrogate would be stored as a different string.
    if (value.isWellFormed()) return value;
  }
  const most = limits.requestIdCharactersMax;
  throw wrong(`the request id must be a whole number, 0 or more, or a text of 1 to ${most} characters`);
}

function isNumber(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function wrong(message: string): HoldfastError {
  return new HoldfastError('invalid_argument', message);
}
