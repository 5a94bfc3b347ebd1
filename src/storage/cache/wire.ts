import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import type { Changed } from './core/follower.ts';
import { limits } from './limits.ts';

/**
 * The kinds of messages between a source and its subscribers. All numbers are variable-length; times are
 * whole milliseconds.
 */
export const cacheMessageKinds = {
  /** To the source: requests a lease. It carries the sender's time, which the grant echoes. */
  ask: 1,
  /**
   * From the source: the echoed time, the lease's duration, and the sequence number of the last invalidation.
   */
  grant: 2,
  /** From the source: an invalidation's sequence number, and the changed keys. */
  told: 3,
  /** To the source: all invalidations up to that number are applied. */
  confirm: 4,
  /** To the source: the subscriber has dropped all entries and stops caching. */
  leave: 5,
} as const;

export interface LeaseGrant {
  readonly askedMs: number;
  readonly leaseMs: number;
  readonly number: number;
}

const writer = new ByteWriter();

/** Encodes the payload of `ask` and `confirm`. */
export function encodeVarintPayload(number: number): Uint8Array {
  writer.varint(number);
  return writer.take();
}

export function encodeLeaseGrant({ askedMs, leaseMs, number }: LeaseGrant): Uint8Array {
  writer.varint(askedMs);
  writer.varint(leaseMs);
  writer.varint(number);
  return writer.take();
}

/** Encodes an invalidation. Too many keys for one message are encoded as `all`. */
export function encodeInvalidation(number: number, keys: readonly string[]): Uint8Array {
  const characters = keys.reduce((sum, key) => sum + key.length, 0);
  const isAll = keys.length > limits.keysToldMax || characters > limits.charactersToldMax;
  writer.varint(number);
  writer.u8(isAll ? 1 : 0);
  for (const key of isAll ? [] : keys) writer.text(key);
  return writer.take();
}

/** Throws `MalformedBytes` for invalid input, as does `decodeInvalidation`. */
export function decodeVarintPayload(payload: Uint8Array): number {
  const reader = new ByteReader(payload);
  const number = reader.varint();
  reader.end();
  return number;
}

export function decodeLeaseGrant(payload: Uint8Array): LeaseGrant {
  const reader = new ByteReader(payload);
  const grant = { askedMs: reader.varint(), leaseMs: reader.varint(), number: reader.varint() };
  reader.end();
  return grant;
}

export function decodeInvalidation(payload: Uint8Array): {
  readonly number: number;
  readonly keys: Changed;
} {
  const reader = new ByteReader(payload);
  const number = reader.varint();
  const isAll = reader.u8();
  if (isAll > 1) throw new MalformedBytes('It names neither keys nor all.');
  if (isAll === 1) {
    reader.end();
    return { number, keys: 'all' };
  }
  const keys: string[] = [];
  while (!reader.done) keys.push(reader.text());
  return { number, keys };
}
