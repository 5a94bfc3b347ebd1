import { describe, expect, it } from 'vitest';
import { idempotencyDigestOf } from '../digest.ts';
import { limits } from '../limits.ts';
import { OrderBook } from './book.ts';
import {
  decodePurchaseRequestState,
  encodeOrderBookCommand,
  type OrderBookCommand,
  type PurchaseRequestState,
} from './commands.ts';

const keyOf = (number: number): string => idempotencyDigestOf(String(number));

/** Applies commands to an `OrderBook` with consecutive log indexes. */
class Reader {
  readonly book = new OrderBook();
  index = 0;

  do(command: OrderBookCommand): PurchaseRequestState {
    this.index += 1;
    return decodePurchaseRequestState(this.book.apply(encodeOrderBookCommand(command), this.index));
  }

  intent(key: number, name = 'Tux', quantity = 1, offset = 0): number {
    const standing = this.do({ kind: 'intent', key: keyOf(key), name, quantity, offset });
    return standing.kind === 'pending' ? standing.request : Number.NaN;
  }

  accept(key: number, name = 'Tux', quantity = 1): PurchaseRequestState {
    return this.do({ kind: 'accepted', request: this.intent(key, name, quantity) });
  }
}

function partsOf(book: OrderBook): Uint8Array[] {
  const next = book.snapshot();
  const parts: Uint8Array[] = [];
  for (let part = next(); part !== undefined; part = next()) parts.push(part);
  return parts;
}

describe('the order book', () => {
  it('gives accepted requests the next number, in the order of their outcomes', () => {
    const reader = new Reader();
    const [first, second, third] = [1, 2, 3].map((key) => reader.intent(key, `toy ${key}`, key)) as [
      number,
      number,
      number,
    ];
    expect(reader.do({ kind: 'accepted', request: third })).toEqual({ kind: 'accepted', number: 0 });
    expect(reader.do({ kind: 'refused', request: first, why: 'not-enough-stock' })).toEqual({
      kind: 'refused',
      why: 'not-enough-stock',
    });
    expect(reader.do({ kind: 'accepted', request: second })).toEqual({ kind: 'accepted', number: 1 });
    expect(reader.book.orders.at(0)).toEqual({ number: 0, name: 'toy 3', quantity: 3 });
    expect(reader.book.orders.at(1)).toEqual({ number: 1, name: 'toy 2', quantity: 2 });
    expect([-1, 2, 0.5, Number.NaN].map((number) => reader.book.orders.at(number))).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('counts the first outcome only', () => {
    const reader = new Reader();
    const abandoned = reader.intent(1);
    reader.do({ kind: 'abandoned', request: abandoned });
    expect(reader.do({ kind: 'accepted', request: abandoned })).toEqual({ kind: 'abandoned' });
    reader.do({ kind: 'released', request: abandoned });
    expect(reader.do({ kind: 'accepted', request: abandoned })).toEqual({ kind: 'closed' });
    const accepted = reader.intent(2);
    reader.do({ kind: 'accepted', request: accepted });
    expect(reader.do({ kind: 'accepted', request: accepted })).toEqual({ kind: 'closed' });
    expect(reader.do({ kind: 'abandoned', request: accepted })).toEqual({ kind: 'closed' });
    expect(reader.book.orders.length).toBe(1);
  });

  it('deduplicates pending and accepted requests by key, and frees the key of an abandoned one', () => {
    const reader = new Reader();
    const request = reader.intent(1);
    expect(reader.intent(1, 'Uno', 9)).toBe(request);
    reader.do({ kind: 'abandoned', request });
    const next = reader.intent(1);
    expect(next).toBeGreaterThan(request);
    reader.do({ kind: 'accepted', request: next });
    expect(reader.accept(1)).toEqual({ kind: 'closed' });
    expect(reader.do({ kind: 'intent', key: keyOf(1), name: 'Uno', quantity: 1, offset: 0 })).toEqual({
      kind: 'accepted',
      number: 0,
    });
    expect(reader.book.orderWith(keyOf(1))).toBe(0);
    expect(reader.book.orderWith(keyOf(2))).toBeUndefined();
  });

  it('advances settledBelow only past requests that need no more catalog calls', () => {
    const reader = new Reader();
    expect(reader.book.settledBelow).toBe(1);
    const [first, second] = [reader.intent(1), reader.intent(2)];
    expect(reader.book.settledBelow).toBe(first);
    reader.do({ kind: 'abandoned', request: first });
    reader.do({ kind: 'accepted', request: second });
    expect(reader.book.settledBelow).toBe(first);
    reader.do({ kind: 'released', request: first });
    expect(reader.book.settledBelow).toBe(second + 1);
  });

  it('offsets request ids so that a new log never reuses those of an earlier one', () => {
    const reader = new Reader();
    const offset = 1_893_456_000_000_000;
    expect(reader.intent(1, 'Tux', 1, offset)).toBe(offset);
    expect(reader.intent(2, 'Tux', 1, offset - 5_000)).toBe(offset + 1);
    // A timestamp ahead of the next id becomes the request id, as happens when a log is restored from a
    // backup after another log was in use.
    expect(reader.intent(3, 'Tux', 1, offset + 5_000)).toBe(offset + 5_000);
  });

  it('keeps the original request ids for intents in the legacy format', () => {
    const reader = new Reader();
    const early = { kind: 'early-intent', name: 'Tux', quantity: 1 } as const;
    reader.do({ ...early, key: keyOf(1), offset: 1_000 });
    expect(reader.do({ ...early, key: keyOf(2), offset: 9_000 })).toEqual({
      kind: 'pending',
      request: 1_002,
    });
  });
});

describe('a snapshot', () => {
  it('a snapshot captures the book at its start despite concurrent commands', () => {
    const reader = new Reader();
    for (let key = 1; key <= limits.pageOrders + 10; key++) reader.accept(key, `toy ${key % 150}`, key);
    for (let key = 10_001; key <= 10_250; key++) reader.intent(key, 'Uno');
    reader.do({ kind: 'abandoned', request: reader.intent(10_001) });
    const { settledBelow } = reader.book;
    const expected = partsOf(reader.book);
    const next = reader.book.snapshot();
    const parts = [next() as Uint8Array];
    reader.do({ kind: 'released', request: settledBelow });
    reader.do({ kind: 'accepted', request: reader.intent(10_002) });
    for (let key = 20_001; key <= 20_000 + limits.pageOrders; key++) reader.accept(key, `new ${key % 10}`);
    for (let part = next(); part !== undefined; part = next()) parts.push(part);
    expect(Buffer.concat(parts).equals(Buffer.concat(expected))).toBe(true);

    const copy = new OrderBook();
    copy.restore(parts);
    expect(copy.orders.length).toBe(limits.pageOrders + 10);
    expect(copy.orders.at(4_100)).toEqual({ number: 4_100, name: `toy ${4_101 % 150}`, quantity: 4_101 });
    expect(copy.orderWith(keyOf(4_101))).toBe(4_100);
    expect(copy.settledBelow).toBe(settledBelow);
    expect([...copy.open].filter(({ isAbandoned }) => isAbandoned)).toHaveLength(1);
    expect([...copy.open]).toHaveLength(250);
    expect(Buffer.concat(partsOf(copy)).equals(Buffer.concat(expected))).toBe(true);
    copy.restore([]);
    expect(copy.orders.length).toBe(0);
    expect([...copy.open]).toEqual([]);
  });

  it('a snapshot matches the golden encoding', () => {
    const reader = new Reader();
    reader.accept(1, 'Tux', 2);
    reader.do({ kind: 'abandoned', request: reader.intent(2, 'Uno', 3) });
    const parts = partsOf(reader.book).map((part) => Buffer.from(part).toString('hex'));
    expect(parts).toEqual(['020003010101', '03547578', `03${keyOf(2)}03556e6f0301`, `01000200${keyOf(1)}`]);
  });
});

it('reads a snapshot without prices, and adds orders with prices to it', () => {
  const released = ['010001010001', '03547578', '010002abababababababababababababababab'];
  const hexOf = (book) => partsOf(book).map((part) => Buffer.from(part).toString('hex'));
  const reader = new Reader();
  reader.book.restore(released.map((part) => Buffer.from(part, 'hex')));
  reader.index = 2;

  for (const [key, price] of [15.99, 0].entries()) {
    reader.do({ kind: 'accepted', request: reader.intent(key), price });
  }
  expect(hexOf(reader.book)).toEqual([
    '020005010003',
    '03547578',
    `01000200${'ab'.repeat(16)}0001010531352e3939${keyOf(0)}0001010130${keyOf(1)}`,
  ]);

  const copy = new OrderBook();
  copy.restore(partsOf(reader.book));
  expect([0, 1, 2].map((number) => copy.orders.at(number).price)).toEqual([undefined, 15.99, 0]);
});
