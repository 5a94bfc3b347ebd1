import { ByteReader, ByteWriter, MalformedBytes } from 'holdfast/std';

/**
 * The order book's commands in the replicated log, and their results. A format stays readable forever once it
 * is written, so an encoding changes only by a new kind, or by an optional field at its end.
 */

/** 32 hexadecimal digits: a digest of the client's Idempotency-Key. */
export type IdempotencyDigest = string;

/** Why the catalog refused the reservation. */
export type PurchaseRefusal = 'unknown-product' | 'not-enough-stock';

export type OrderBookCommand =
  /**
   * An intent to buy. See `OrderBook` for `offset`. In the legacy format, only the first intent of a log sets
   * the offset.
   */
  | {
      readonly kind: 'intent' | 'early-intent';
      readonly key: IdempotencyDigest;
      readonly name: string;
      readonly quantity: number;
      readonly offset: number;
    }
  /** The outcomes of a request. Only the first one in the log counts. */
  | { readonly kind: 'accepted'; readonly request: number; readonly price?: number | undefined }
  | { readonly kind: 'refused'; readonly request: number; readonly why: PurchaseRefusal }
  | { readonly kind: 'abandoned'; readonly request: number }
  /** The catalog has confirmed that it keeps no stock for an abandoned request. */
  | { readonly kind: 'released'; readonly request: number };

/** The state of the request that a command refers to. */
export type PurchaseRequestState =
  | { readonly kind: 'pending'; readonly request: number }
  | { readonly kind: 'accepted'; readonly number: number }
  | { readonly kind: 'refused'; readonly why: PurchaseRefusal }
  | { readonly kind: 'abandoned' }
  /** The request reached its outcome earlier and is no longer tracked. */
  | { readonly kind: 'closed' };

const commandKinds = ['early-intent', 'accepted', 'refused', 'abandoned', 'released', 'intent'] as const;
const standingKinds = ['pending', 'accepted', 'refused', 'abandoned', 'closed'] as const;
const refusals = ['unknown-product', 'not-enough-stock'] as const;

const writer = new ByteWriter();

export function encodeOrderBookCommand(command: OrderBookCommand): Uint8Array {
  writer.u8(commandKinds.indexOf(command.kind));
  if ('key' in command) {
    writer.bytes(Buffer.from(command.key, 'hex'));
    writer.text(command.name);
    writer.varint(command.quantity);
    writer.varint(command.offset);
  } else {
    writer.varint(command.request);
    if (command.kind === 'refused') writer.u8(refusals.indexOf(command.why));
    if (command.kind === 'accepted' && command.price !== undefined) writePrice(writer, command.price);
  }
  return writer.take();
}

/** Throws `MalformedBytes` on what `encodeOrderBookCommand` does not write. */
export function decodeOrderBookCommand(bytes: Uint8Array): OrderBookCommand {
  const reader = new ByteReader(bytes);
  const command = readCommand(reader);
  reader.end();
  return command;
}

function readCommand(reader: ByteReader): OrderBookCommand {
  const kind = oneOf(commandKinds, reader.u8());
  if (kind === 'intent' || kind === 'early-intent') {
    const key = readIdempotencyDigest(reader);
    return { kind, key, name: reader.text(), quantity: reader.varint(), offset: reader.varint() };
  }
  const request = reader.varint();
  if (kind === 'accepted' && !reader.done) return { kind, request, price: readPrice(reader) };
  return kind === 'refused' ? { kind, request, why: oneOf(refusals, reader.u8()) } : { kind, request };
}

export function encodePurchaseRequestState(standing: PurchaseRequestState): Uint8Array {
  writer.u8(standingKinds.indexOf(standing.kind));
  if (standing.kind === 'pending') writer.varint(standing.request);
  if (standing.kind === 'accepted') writer.varint(standing.number);
  if (standing.kind === 'refused') writer.u8(refusals.indexOf(standing.why));
  return writer.take();
}

export function decodePurchaseRequestState(bytes: Uint8Array): PurchaseRequestState {
  const reader = new ByteReader(bytes);
  const kind = oneOf(standingKinds, reader.u8());
  if (kind === 'pending') return { kind, request: reader.varint() };
  if (kind === 'accepted') return { kind, number: reader.varint() };
  if (kind === 'refused') return { kind, why: oneOf(refusals, reader.u8()) };
  return { kind };
}

export const idempotencyDigestBytes = 16;

export function readIdempotencyDigest(reader: ByteReader): IdempotencyDigest {
  return Buffer.from(reader.view(idempotencyDigestBytes)).toString('hex');
}

/** A price is stored as text, so that it stays exact. */
export function writePrice(to: ByteWriter, price: number): void {
  to.text(String(price));
}

export function readPrice(reader: ByteReader): number {
  const price = Number.parseFloat(reader.text());
  if (!Number.isFinite(price)) throw new MalformedBytes('A price is not a number.');
  return price;
}

function oneOf<T>(kinds: readonly T[], number: number): T {
  const kind = kinds[number];
  if (kind === undefined) throw new MalformedBytes(`There is no kind ${number}.`);
  return kind;
}
