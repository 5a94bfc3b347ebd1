import { MalformedBytes } from 'holdfast/std';
import { describe, expect, it } from 'vitest';
import {
  decodeOrderBookCommand,
  decodePurchaseRequestState,
  encodeOrderBookCommand,
  encodePurchaseRequestState,
  type OrderBookCommand,
  type PurchaseRequestState,
} from './commands.ts';

const key = '00112233445566778899aabbccddeeff';

// These encodings exist on disks. A format may be added, but none may change.
const commands: readonly [OrderBookCommand, string][] = [
  [
    { kind: 'early-intent', key, name: 'Tux 🐧', quantity: 300, offset: 1_893_456_000_000_000 },
    `00${key}0854757820f09f90a7ac0280c09ca2e9c2ae03`,
  ],
  [{ kind: 'intent', key, name: 'Tux', quantity: 1, offset: 0 }, `05${key}035475780100`],
  [{ kind: 'accepted', request: 7 }, '0107'],
  [{ kind: 'refused', request: 128, why: 'unknown-product' }, '02800100'],
  [{ kind: 'refused', request: 128, why: 'not-enough-stock' }, '02800101'],
  [{ kind: 'abandoned', request: 2 ** 53 - 1 }, '03ffffffffffffff0f'],
  [{ kind: 'released', request: 7 }, '0407'],
];

const standings: readonly [PurchaseRequestState, string][] = [
  [{ kind: 'pending', request: 7 }, '0007'],
  [{ kind: 'accepted', number: 0 }, '0100'],
  [{ kind: 'refused', why: 'not-enough-stock' }, '0201'],
  [{ kind: 'abandoned' }, '03'],
  [{ kind: 'closed' }, '04'],
];

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

describe('the wire format', () => {
  it.each(commands)('matches the golden encoding of the command %j', (command, bytes) => {
    expect(hex(encodeOrderBookCommand(command))).toBe(bytes);
    expect(decodeOrderBookCommand(Buffer.from(bytes, 'hex'))).toEqual(command);
  });

  it.each(standings)('matches the golden encoding of the result %j', (standing, bytes) => {
    expect(hex(encodePurchaseRequestState(standing))).toBe(bytes);
    expect(decodePurchaseRequestState(Buffer.from(bytes, 'hex'))).toEqual(standing);
  });

  it.each(['', '06', '0607', '01', '010700', '028001', '02800102', '0011'])(
    'rejects the malformed command %j',
    (bytes) => {
      expect(() => decodeOrderBookCommand(Buffer.from(bytes, 'hex'))).toThrow(MalformedBytes);
    },
  );
});
