import { MalformedBytes } from 'holdfast/std';
import { expect, it } from 'vitest';
import { StockLedger } from './core/ledger.ts';
import {
  applyStockLedgerSnapshotChunk,
  createSnapshotSource,
  decodeStockLedgerEntry,
  encodeStockLedgerEntry,
} from './wire.ts';

// Existing disks rely on these records. A change needs a new version, and a reader for the old one.
const tux = { name: 'Tux', quantity: 3 };
const pieces = '"pieces":{"name":"Tux","quantity":3}';
const golden = [
  [
    { kind: 'opened', products: [{ name: 'Tux', price: 1.5, quantity: 100 }], source: 'bundled' },
    '"kind":"opened","products":[{"name":"Tux","price":1.5,"quantity":100}],"source":"bundled"',
  ],
  [
    { kind: 'taken', id: 300, pieces: tux, settledBelow: 299 },
    `"kind":"taken","id":300,${pieces},"settledBelow":299`,
  ],
  [
    { kind: 'refused', id: 'ä', why: 'unknown-product', settledBelow: 0 },
    '"kind":"refused","id":"ä","why":"unknown-product","settledBelow":0',
  ],
  [{ kind: 'released', id: 300, pieces: tux }, `"kind":"released","id":300,${pieces}`],
  [{ kind: 'released', id: 301, pieces: undefined }, '"kind":"released","id":301'],
  [{ kind: 'restocked', pieces: tux }, `"kind":"restocked",${pieces}`],
  [{ kind: 'withdrawn', pieces: tux }, `"kind":"withdrawn",${pieces}`],
  [
    { kind: 'listed', products: [{ name: 'Tux', price: 2, quantity: 7, released: 1996 }], source: 'own' },
    '"kind":"listed","products":[{"name":"Tux","price":2,"quantity":7,"released":1996}],"source":"own"',
  ],
];

it.each(golden)('a journal entry matches the golden encoding: %j', (entry, fields) => {
  const bytes = encodeStockLedgerEntry(entry);
  expect(String(bytes)).toBe(`{"version":3,${fields}}`);
  expect(decodeStockLedgerEntry(bytes)).toEqual(entry);
});

it.each(['{"version":3,"kind":"tak', '{"version":4,"kind":"taken"}'])('refuses the record %s', (text) => {
  expect(() => decodeStockLedgerEntry(Buffer.from(text))).toThrow(MalformedBytes);
});

it('a snapshot matches the golden encoding, and keeps the source and an added field', () => {
  const ledger = new StockLedger();
  for (const [entry] of golden) ledger.enter(entry);
  const next = createSnapshotSource(ledger);
  const parts = [next(), next()];

  expect(next()).toBeUndefined();
  expect(parts.map(String)).toEqual([
    '{"version":3,"kind":"stock","settledBelow":299,"source":"own","holdings":[' +
      '{"product":{"name":"Tux","price":2,"quantity":100,"released":1996},' +
      '"restocked":3,"taken":3,"released":3,"withdrawn":3}]}',
    '{"version":3,"kind":"verdicts","verdicts":[[300,{"kind":"released","isBack":true}],' +
      '[301,{"kind":"released","isBack":false}],["ä",{"kind":"refused","why":"unknown-product"}]]}',
  ]);

  const read = parts.reduce(applyStockLedgerSnapshotChunk, new StockLedger());
  const again = createSnapshotSource(read);
  expect([again(), again()]).toEqual(parts);
});
