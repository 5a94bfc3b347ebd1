import { expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { resolveNotFoundReads } from './absent.ts';
import { VectorClocks } from './clocks.ts';
import type { CausalHistory } from './history.ts';
import { noOperationIndex } from './ints.ts';
import { SessionOrderedHistory } from './layout.ts';
import { computeReadsFrom } from './reads-from.ts';
import { unreportedDeleteSourceIndex } from './testing/decoded.ts';
import { CausalStoreModel } from './testing/model-store.ts';
import { buildCausalHistory, type RecordedOperation } from './testing/recorded.ts';
import { resolveReadsFromRelation } from './testing/reference.ts';
import { acknowledgedWrites } from './writes.ts';

const seeds = 500;

it.each([0, seeds, 2 * seeds])('infers the same deletes as the reference, from seed %i', (first) => {
  const counts = { changed: 0, wrong: 0 };
  for (let seed = first; seed < first + seeds; seed++) {
    const history = deletingHistory(seed);
    const layout = new SessionOrderedHistory(history);
    const { source } = computeReadsFrom(layout);
    const before = [...source];
    const settled = resolveNotFoundReads(
      layout,
      source,
      new VectorClocks(layout),
      acknowledgedWrites(layout),
    );
    const expected = resolveReadsFromRelation(history);
    expect(settled.type === 'settled', `deletingHistory(${seed})`).toBe(expected !== undefined);
    const saw = [...source].map((write) =>
      write === noOperationIndex ? unreportedDeleteSourceIndex : write,
    );
    if (expected === undefined) counts.wrong++;
    else expect(saw, `deletingHistory(${seed})`).toEqual(expected);
    if (source.some((write, read) => write !== before[read])) counts.changed++;
  }
  expect(Math.min(counts.changed, counts.wrong)).toBeGreaterThan(seeds / 10);
});

/** Generates a history whose gets do not report which delete they saw. Some gets wrongly find nothing. */
function deletingHistory(seed: number): CausalHistory {
  const prng = new Prng(seed);
  const store = new CausalStoreModel({
    seed: prng.u32(),
    sessions: 2 + prng.below(4),
    replicas: 1 + prng.below(3),
    keys: 1 + prng.below(2),
    putShare: 0.2 + 0.2 * prng.fraction(),
    deleteShare: 0.1 + 0.2 * prng.fraction(),
    unknownShare: prng.chance(0.5) ? 0 : 0.3,
    operationsPerDelivery: 0.3 + 2 * prng.fraction(),
    tellsDeletes: false,
  });
  const operations = Array.from({ length: 8 + prng.below(40) }, (): RecordedOperation => {
    const { session, operation } = store.next();
    const isMissed = operation.type === 'get' && prng.chance(0.3);
    return { session, operation: isMissed ? { type: 'absent', key: operation.key } : operation };
  });
  // Sorted by session, so that the checker and the reference number the operations alike.
  const sorted = operations.toSorted((one, other) => one.session.localeCompare(other.session));
  return buildCausalHistory([...sorted, ...store.end()]);
}
