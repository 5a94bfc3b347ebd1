import { expect, it } from 'vitest';
import { must, Prng } from '../../../foundation/std/index.ts';
import { checkCausal } from './check.ts';
import { CausalStoreModel } from './testing/model-store.ts';
import { type CausalHistoryMutation, causalHistoryMutations } from './testing/mutations.ts';
import { buildCausalHistory, type RecordedOperation } from './testing/recorded.ts';
import { isCausallyConsistent } from './testing/reference.ts';

const seedsMax = 1_000;
const wanted = 6;
const triesMax = 30;

it.each(causalHistoryMutations)('detects the mutation: $name', (mutation) => {
  let found = 0;
  for (let seed = 0; seed < seedsMax && found < wanted; seed++) {
    const right = rightHistory(seed);
    const wrong = wronged(mutation, right, new Prng(seed));
    if (wrong === undefined) continue;
    found++;
    const verdict = checkCausal(buildCausalHistory(wrong));
    const kind = verdict.ok ? 'consistent' : verdict.violation.kind;
    expect(kind, `rightHistory(${seed}) changed`).toBe(mutation.kind);
  }
  expect(found).toBe(wanted);
});

it('accepts unmutated histories of the model store', () => {
  for (let seed = 0; seed < 200; seed++) {
    const history = buildCausalHistory(rightHistory(seed));
    expect(isCausallyConsistent(history), `rightHistory(${seed}) by definition`).toBe(true);
    expect(checkCausal(history), `rightHistory(${seed})`).toEqual({ ok: true });
  }
});

/** Tries a few variants of the mutation, and returns one whose only violation is the intended one. */
function wronged(
  { changed, isFit }: CausalHistoryMutation,
  right: readonly RecordedOperation[],
  prng: Prng,
): readonly RecordedOperation[] | undefined {
  const left = [...changed(right)];
  for (let tries = 0; tries < triesMax && left.length > 0; tries++) {
    const other = must(left.splice(prng.below(left.length), 1)[0], 'a changed history');
    if ((isFit?.(other) ?? true) && !isCausallyConsistent(buildCausalHistory(other))) return other;
  }
  return undefined;
}

/** Generates a history of a causally consistent store, with the final states of its replicas. */
function rightHistory(seed: number): readonly RecordedOperation[] {
  const prng = new Prng(seed);
  const store = new CausalStoreModel({
    seed: prng.u32(),
    sessions: 2 + prng.below(7),
    replicas: 1 + prng.below(3),
    keys: 1 + prng.below(8),
    putShare: 0.3 + 0.2 * prng.fraction(),
    deleteShare: prng.chance(0.5) ? 0 : 0.15,
    unknownShare: prng.chance(0.5) ? 0 : 0.2,
    operationsPerDelivery: 0.3 + 3 * prng.fraction(),
    tellsDeletes: true,
  });
  const operations = Array.from({ length: 16 + prng.below(64) }, () => store.next());
  return [...operations, ...store.end()];
}
