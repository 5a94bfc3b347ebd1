import { MalformedBytes } from 'holdfast/std';
import { describe, expect, it } from 'vitest';
import type { StockLedgerEntry } from './core/entries.ts';
import { StockLedger } from './core/ledger.ts';
import { applyStockLedgerSnapshotChunk, decodeStockLedgerEntry } from './wire.ts';

/** The bytes are those that existing disks have. */
const tux = { name: 'Tux', quantity: 3 };
const golden: readonly (readonly [StockLedgerEntry, string])[] = [
  [
    { kind: 'opened', products: [{ name: 'Tux', price: 15.99, quantity: 100 }] },
    '010101035475780531352e393964',
  ],
  [{ kind: 'taken', id: 300, pieces: tux, settledBelow: 299 }, '0200ac020354757803ab02'],
  [{ kind: 'taken', id: 'ä', pieces: tux, settledBelow: 0 }, '020102c3a4035475780300'],
  [{ kind: 'refused', id: 1, why: 'unknown-product', settledBelow: 0 }, '0300010000'],
  [{ kind: 'refused', id: 1, why: 'not-enough-stock', settledBelow: 1 }, '0300010101'],
  [{ kind: 'released', id: 1, pieces: tux }, '040001010354757803'],
  [{ kind: 'released', id: 1, pieces: undefined }, '04000100'],
  [{ kind: 'restocked', pieces: tux }, '050354757803'],
  [{ kind: 'listed', products: [{ name: 'Tux', price: 2, quantity: 100 }] }, '060103547578013264'],
  [{ kind: 'withdrawn', pieces: tux }, '070354757803'],
];

describe('a binary journal entry', () => {
  it.each(golden)('is read: %j', (entry, bytes) => {
    expect(decodeStockLedgerEntry(Buffer.from(bytes, 'hex'))).toEqual(entry);
  });

  it('a journal entry is rejected when it is truncated, too long or of a newer version', () => {
    for (const [, bytes] of golden) {
      const whole = Buffer.from(bytes, 'hex');
      for (let length = 0; length < whole.length; length++) {
        expect(() => decodeStockLedgerEntry(whole.subarray(0, length))).toThrow(MalformedBytes);
      }
      expect(() => decodeStockLedgerEntry(Buffer.concat([whole, Buffer.alloc(1)]))).toThrow(MalformedBytes);
    }
    expect(() => decodeStockLedgerEntry(Buffer.from('0102', 'hex'))).toThrow('It has version 2, not 1.');
    expect(() => decodeStockLedgerEntry(Buffer.from('09', 'hex'))).toThrow('no entry of kind 9');
  });
});

it('reads a binary snapshot', () => {
  const ledger = new StockLedger();
  for (const [entry] of golden.slice(0, 7)) ledger.enter(entry);
  ledger.enter({ kind: 'withdrawn', pieces: { name: 'Tux', quantity: 5 } });
  const parts = [
    '0102ab0201035475780531352e39396400060305',
    '020300ac02020354757803000104000102c3a4020354757803',
  ];
  const read = parts.reduce(
    (made, part) => applyStockLedgerSnapshotChunk(made, Buffer.from(part, 'hex')),
    new StockLedger(),
  );
  expect(read.stock.holdings).toEqual(ledger.stock.holdings);
  expect(read.verdicts.entries()).toEqual(ledger.verdicts.entries());
  expect(read.verdicts.settledBelow).toBe(299);
  expect(() => applyStockLedgerSnapshotChunk(new StockLedger(), Buffer.from('0103', 'hex'))).toThrow(
    'It has version 3, not 2.',
  );
  expect(() => applyStockLedgerSnapshotChunk(new StockLedger(), Buffer.from('03', 'hex'))).toThrow(
    'no part of kind 3',
  );
});

it('reads a catalog snapshot of 0.5.0', () => {
  const part = Buffer.from('0101ab0201035475780531352e393964000603', 'hex');
  expect(applyStockLedgerSnapshotChunk(new StockLedger(), part).stock.holdings).toEqual([
    {
      product: { name: 'Tux', price: 15.99, quantity: 100 },
      restocked: 0,
      taken: 6,
      released: 3,
      withdrawn: 0,
    },
  ]);
});
