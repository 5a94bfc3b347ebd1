import { Prng } from 'holdfast/std';
import { describe, expect, it } from 'vitest';
import type { Product } from '../../product.ts';
import { limits } from '../limits.ts';
import { describeReservationDecision, randomOrder, StockLedgerModel } from '../testing/model.ts';
import {
  applyStockLedgerSnapshotChunk,
  createSnapshotSource,
  decodeStockLedgerEntry,
  encodeStockLedgerEntry,
} from '../wire.ts';
import type { RequestId } from './entries.ts';
import { type ReservationDecision, StockLedger } from './ledger.ts';
import { quantityLeft } from './stock.ts';

const products: readonly Product[] = [
  { name: 'Tux', price: 15.99, quantity: 20 },
  { name: 'Uno', price: 9.9, quantity: 15 },
  { name: 'Clue', price: 18, quantity: 0 },
];

function opened(): StockLedger {
  const ledger = new StockLedger();
  ledger.enter({ kind: 'opened', products });
  return ledger;
}

const left = (ledger: StockLedger): number[] => ledger.stock.holdings.map(quantityLeft);

/** Returns the whole state of a ledger as snapshot bytes. */
function bytesOf(ledger: StockLedger): string[] {
  const next = createSnapshotSource(ledger);
  const parts: string[] = [];
  for (let part = next(); part !== undefined; part = next()) parts.push(Buffer.from(part).toString('hex'));
  return parts;
}

function restored(ledger: StockLedger): StockLedger {
  return bytesOf(ledger).reduce(
    (read, part) => applyStockLedgerSnapshotChunk(read, Buffer.from(part, 'hex')),
    new StockLedger(),
  );
}

/**
 * Runs the same requests through a ledger and a simple model, and replays the entries into a second ledger.
 */
function runHistory(seed: number): void {
  const prng = new Prng(seed);
  const ledger = opened();
  let replayed = opened();
  const model = new StockLedgerModel({ Tux: 20, Uno: 15, Clue: 0 });
  const names = products.map(({ name }) => name);
  const enter = ({ entry }: Pick<ReservationDecision, 'entry'>): void => {
    if (entry === undefined) return;
    ledger.enter(entry);
    replayed.enter(decodeStockLedgerEntry(encodeStockLedgerEntry(entry)));
  };
  for (let step = 0; step < 300; step++) {
    const order = randomOrder(prng, step, names);
    const what = prng.below(40);
    if (what === 0) {
      model.restock(3, 20);
      for (const entry of ledger.restock(3, 20)) enter({ entry });
    } else if (what === 1) {
      replayed = restored(replayed);
    } else {
      const decision = what < 10 ? ledger.release(order.id) : ledger.take(order);
      const expected = what < 10 ? model.release(order.id) : model.take(order);
      expect(describeReservationDecision(decision), `seed ${seed}, step ${step}`).toBe(expected);
      enter(decision);
    }
    expect(left(ledger), `seed ${seed}, step ${step}`).toEqual([...model.left.values()]);
    expect(Math.min(...left(ledger))).toBeGreaterThanOrEqual(0);
  }
  expect(bytesOf(replayed), `seed ${seed}`).toEqual(bytesOf(ledger));
}

it('the ledger matches a simple model, and replaying its entries reproduces it', () => {
  for (let seed = 1; seed <= 60; seed++) runHistory(seed);
});

describe('a request', () => {
  const take = (ledger: StockLedger, id: RequestId, quantity: number, settledBelow = 0): string => {
    const decision = ledger.take({ id, name: 'Tux', quantity, settledBelow });
    if (decision.entry !== undefined) ledger.enter(decision.entry);
    return describeReservationDecision(decision);
  };
  const release = (ledger: StockLedger, id: RequestId): ReservationDecision => {
    const decision = ledger.release(id);
    if (decision.entry !== undefined) ledger.enter(decision.entry);
    return decision;
  };

  it('a request stays refused on retry even when stock has become available', () => {
    const ledger = opened();
    expect(take(ledger, 1, 15)).toBe('15 Tux');
    expect(take(ledger, 2, 15)).toBe('not-enough-stock');
    release(ledger, 1);
    expect(take(ledger, 2, 15)).toBe('not-enough-stock');
    expect(take(ledger, 3, 15)).toBe('15 Tux');
  });

  it('a request gets its first result on retry even with a different quantity', () => {
    const ledger = opened();
    expect([take(ledger, 1, 2), take(ledger, 1, 5)]).toEqual(['2 Tux', '2 Tux']);
    expect(left(ledger)).toEqual([18, 15, 0]);
  });

  it('a request takes no stock when its release arrives first', () => {
    const ledger = opened();
    expect(release(ledger, 7).verdict).toEqual({ kind: 'released', isBack: false });
    expect(take(ledger, 7, 1)).toBe('released');
    expect(left(ledger)).toEqual([20, 15, 0]);
  });

  it('a request returns its stock once when it is released twice', () => {
    const ledger = opened();
    take(ledger, 'a', 4);
    const answers = [release(ledger, 'a'), release(ledger, 'a')].map(({ verdict }) => verdict);
    expect(answers).toEqual([
      { kind: 'released', isBack: true },
      { kind: 'released', isBack: true },
    ]);
    expect(left(ledger)).toEqual([20, 15, 0]);
  });

  it('a request is forgotten and refused when its numeric id is below the settled mark', () => {
    const ledger = opened();
    for (const id of [1, 2, 'text', 3]) take(ledger, id, 1);
    expect(take(ledger, 9, 1, 3)).toBe('1 Tux');
    expect(ledger.verdicts.size).toBe(3);
    expect([take(ledger, 1, 1), take(ledger, 2, 1), take(ledger, 0, 1)]).toEqual(Array(3).fill('settled'));
    expect(release(ledger, 1).verdict).toEqual({ kind: 'settled' });
    expect([take(ledger, 3, 5), take(ledger, 'text', 5)]).toEqual(['1 Tux', '1 Tux']);
    // A stale `settledBelow` watermark from a paused caller has no effect.
    expect(take(ledger, 10, 1, 1)).toBe('1 Tux');
    expect(take(ledger, 2, 1)).toBe('settled');
    expect(take(ledger, 4, 1, 5)).toBe('settled');
    expect(left(ledger)).toEqual([14, 15, 0]);
  });

  it('a request is evicted oldest first when too many remain unsettled', () => {
    const ledger = opened();
    for (let count = 0; count <= limits.verdictsMax; count++) take(ledger, `t${count}`, 1_000);
    expect(ledger.verdicts.size).toBe(limits.verdictsMax);
    expect([ledger.verdicts.of('t0'), ledger.verdicts.of('t1')]).toEqual([undefined, expect.anything()]);
  });
});

it('the ledger restocks only the products at or below the threshold', () => {
  const ledger = opened();
  const entries = ledger.restock(15, 100);
  expect(entries).toEqual([
    { kind: 'restocked', pieces: { name: 'Uno', quantity: 85 } },
    { kind: 'restocked', pieces: { name: 'Clue', quantity: 100 } },
  ]);
  for (const entry of entries) ledger.enter(entry);
  expect(left(ledger)).toEqual([20, 100, 100]);
  expect(ledger.restock(15, 100)).toEqual([]);
});
