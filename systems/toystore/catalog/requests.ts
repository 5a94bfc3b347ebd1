import querystring from 'node:querystring';
import { HoldfastError } from 'holdfast/std';
import type { ProductQuantity, RequestId } from './core/entries.ts';
import type { Order } from './core/ledger.ts';
import { limits } from './limits.ts';

/** Parses and validates requests. */

/** Returns the name in `/product?Tux` or `/product?name=Tux`. One trailing slash is ignored. */
export function productNameFromUrl(url: string): string {
  const { searchParams } = new URL(url.replace(/\/$/, ''), 'http://catalog');
  const [bareName = ''] = searchParams.keys();
  return searchParams.get('name') ?? bareName;
}

/**
 * Parses POST /orders. It is a reservation for an order if it has a request id, and a direct take in the
 * forms `/orders?Tux?1` and `{"toy_name":"Tux","quantity":1}`. Throws `invalid_argument` with the reason.
 */
export function parseTake(url: string, body: unknown): Order | ProductQuantity {
  const [, nameInUrl, ...rest] = url.replace(/\/$/, '').split('?');
  if (nameInUrl !== undefined && rest.length > 0) {
    const digits = rest.join('?');
    const name = querystring.unescape(nameInUrl.replaceAll('+', ' '));
    return piecesOf(name, /^\d+$/.test(digits) ? Number(digits) : undefined);
  }

  if (typeof body !== 'object' || body === null || Array.isArray(body)) {
    throw wrong('the body must be a JSON object such as {"request_id":7,"name":"Tux","quantity":1}');
  }
  const { request_id, name, toy_name, quantity, settled_below = 0 } = body as Record<string, unknown>;
  const pieces = piecesOf(name ?? toy_name, quantity);
  if (toy_name !== undefined && request_id === undefined) return pieces;

  if (!isNumber(settled_below)) throw wrong('settled_below must be a whole number, 0 or more');
  return { id: requestIdOf(request_id), ...pieces, settledBelow: settled_below };
}

/** Numeric ids and their settlement belong to the order service, so a lab client's ids are kept apart. */
export function asLabReservation(order: Order): Order {
  return { ...order, id: typeof order.id === 'number' ? `lab:${order.id}` : order.id, settledBelow: 0 };
}

function piecesOf(name: unknown, quantity: unknown): ProductQuantity {
  if (typeof name !== 'string') throw wrong('name must be a text');
  if (typeof quantity !== 'number' || !Number.isInteger(quantity) || quantity < 1) {
    throw wrong('quantity must be a whole number, 1 or more');
  }
  return { name, quantity };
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
