import { ByteReader, ByteWriter, MalformedBytes } from 'holdfast/std';
import { limits } from '../limits.ts';
import {
  type IdempotencyDigest,
  idempotencyDigestBytes,
  readIdempotencyDigest,
  readPrice,
  writePrice,
} from './commands.ts';
import type { OrderList } from './orders.ts';

/** A request that has no outcome yet, or that was abandoned and whose stock is not yet released. */
export interface UnresolvedPurchase {
  readonly request: number;
  readonly key: IdempotencyDigest;
  readonly name: string;
  readonly quantity: number;
  readonly isAbandoned: boolean;
}

/** The contents of an `OrderBook` at one point in time. */
export interface OrderBookSnapshot {
  /**
   * The offset that is added to a log index to form a request id (see `OrderBook`), or 0 if there was no
   * request yet.
   */
  readonly offset: number;
  readonly lastRequest: number;
  readonly open: readonly UnresolvedPurchase[];
  readonly orders: OrderList;
  readonly names: readonly string[];
  /** The idempotency keys of each page of orders, or undefined for a page whose keys were evicted. */
  readonly keys: readonly (Uint8Array | undefined)[];
}

/** Receives the contents of a snapshot, in this order. */
export interface OrderBookSnapshotVisitor {
  began(offset: number, lastRequest: number): void;
  opened(request: UnresolvedPurchase): void;
  ordered(
    name: string,
    quantity: number,
    price: number | undefined,
    key: IdempotencyDigest | undefined,
  ): void;
}

/** The first version is only read. */
const versions = { withoutPrices: 1, withPrices: 2 } as const;
const { pageOrders, partRecords } = limits;

/**
 * Returns the parts of a snapshot, each built on demand: the head, the names, the requests, and one part for
 * each page of orders. The contents cannot change meanwhile, because requests are replaced rather than
 * mutated, and orders are only appended.
 */
export function encodeOrderBookSnapshotChunks(contents: OrderBookSnapshot): () => Uint8Array | undefined {
  const parts = partsOf(contents);
  return () => parts.next().value ?? undefined;
}

function* partsOf(contents: OrderBookSnapshot): Generator<Uint8Array> {
  const { offset, lastRequest, open, orders, names } = contents;
  const writer = new ByteWriter();
  writer.u8(versions.withPrices);
  for (const number of [offset, lastRequest, names.length, open.length, orders.length])
    writer.varint(number);
  yield writer.take();
  for (let from = 0; from < names.length; from += partRecords) {
    for (const name of names.slice(from, from + partRecords)) writer.text(name);
    yield writer.take();
  }
  for (let from = 0; from < open.length; from += partRecords) {
    for (const request of open.slice(from, from + partRecords)) writeRequest(writer, request);
    yield writer.take();
  }
  for (let from = 0; from < orders.length; from += pageOrders) {
    writeOrders(writer, contents, from);
    yield writer.take();
  }
}

/** Throws `MalformedBytes` on what `encodeOrderBookSnapshotChunks` does not write. */
export function readOrderBookSnapshot(parts: readonly Uint8Array[], to: OrderBookSnapshotVisitor): void {
  const [head, ...rest] = parts;
  if (head === undefined) return;
  const reader = new ByteReader(head);
  const given = reader.u8();
  const hasPrices = given === versions.withPrices;
  if (!hasPrices && given !== versions.withoutPrices) {
    throw new MalformedBytes(`A snapshot of version ${given} cannot be read.`);
  }
  to.began(reader.varint(), reader.varint());
  const names = Math.ceil(reader.varint() / partRecords);
  const requests = Math.ceil(reader.varint() / partRecords);
  const orders = Math.ceil(reader.varint() / pageOrders);
  reader.end();
  if (rest.length !== names + requests + orders)
    throw new MalformedBytes('Parts of a snapshot are missing.');
  const read = rest.map((part) => new ByteReader(part));
  const known = read.slice(0, names).flatMap(readNames);
  for (const part of read.slice(names, names + requests)) readRequests(part, to);
  for (const part of read.slice(names + requests)) readOrders(part, known, hasPrices, to);
}

function readNames(reader: ByteReader): string[] {
  const names: string[] = [];
  while (!reader.done) names.push(reader.text());
  return names;
}

function writeRequest(
  writer: ByteWriter,
  { request, key, name, quantity, isAbandoned }: UnresolvedPurchase,
): void {
  writer.varint(request);
  writer.bytes(Buffer.from(key, 'hex'));
  writer.text(name);
  writer.varint(quantity);
  writer.u8(isAbandoned ? 1 : 0);
}

function readRequests(reader: ByteReader, to: OrderBookSnapshotVisitor): void {
  while (!reader.done) {
    to.opened({
      request: reader.varint(),
      key: readIdempotencyDigest(reader),
      name: reader.text(),
      quantity: reader.varint(),
      isAbandoned: reader.u8() === 1,
    });
  }
}

function writeOrders(writer: ByteWriter, contents: OrderBookSnapshot, from: number): void {
  const { orders } = contents;
  const keys = contents.keys[from / pageOrders];
  writer.u8(keys === undefined ? 0 : 1);
  const end = Math.min(from + pageOrders, orders.length);
  for (let number = from; number < end; number++) {
    writer.varint(orders.nameAt(number));
    writer.varint(orders.quantityAt(number));

    const price = orders.priceAt(number);
    writer.u8(price === undefined ? 0 : 1);
    if (price !== undefined) writePrice(writer, price);

    const at = (number - from) * idempotencyDigestBytes;
    if (keys !== undefined) writer.bytes(keys.subarray(at, at + idempotencyDigestBytes));
  }
}

function readOrders(
  reader: ByteReader,
  names: readonly string[],
  hasPrices: boolean,
  to: OrderBookSnapshotVisitor,
): void {
  const hasKeys = reader.u8() === 1;
  while (!reader.done) {
    const name = names[reader.varint()];
    if (name === undefined) throw new MalformedBytes('An order has a name that is not there.');
    const quantity = reader.varint();
    const price = hasPrices && reader.u8() === 1 ? readPrice(reader) : undefined;
    to.ordered(name, quantity, price, hasKeys ? readIdempotencyDigest(reader) : undefined);
  }
}
