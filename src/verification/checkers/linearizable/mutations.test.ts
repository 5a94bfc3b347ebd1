import { describe, expect, it } from 'vitest';
import { must, Prng } from '../../../foundation/std/index.ts';
import { checkLinearizable } from './check.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';
import type { AtomicObject } from './testing/atomic-object.ts';
import {
  atomicRegisterHistoryMutations,
  type HistoryMutation,
  keyValueHistoryMutations,
  ticketCounterHistoryMutations,
} from './testing/mutations.ts';
import {
  linearizabilityModels,
  linearizableHistory,
  randomAtomicKeyValueStore,
  randomAtomicRegister,
  randomAtomicTicketCounter,
} from './testing/random-history.ts';
import { isLinearizable } from './testing/reference.ts';
import { unpartitionedKeyValueModel } from './testing/whole-store.ts';

const seedsMax = 10_000;
/** The number of non-linearizable histories to test for each mutation. */
const wanted = 200;

describe.each(atomicRegisterHistoryMutations)('a register: $name', (mutation) => {
  it('the mutation is detected', () =>
    isFound(
      mutation,
      linearizabilityModels.register,
      linearizabilityModels.register,
      randomAtomicRegister,
    ));
});

describe.each(keyValueHistoryMutations)('a store: $name', (mutation) => {
  it('the mutation is detected', () =>
    isFound(mutation, linearizabilityModels.store, unpartitionedKeyValueModel, randomAtomicKeyValueStore));
});

describe.each(ticketCounterHistoryMutations)('tickets: $name', (mutation) => {
  it('the mutation is detected', () =>
    isFound(
      mutation,
      linearizabilityModels.tickets,
      linearizabilityModels.tickets,
      randomAtomicTicketCounter,
    ));
});

it('accepts unmutated histories of a register, a store and a counter', () => {
  for (let seed = 0; seed < 500; seed++) {
    const text = `rightHistory(new Prng(${seed}), ...)`;
    const verdicts = [
      checkLinearizable(linearizabilityModels.register, historyOf(seed, randomAtomicRegister)),
      checkLinearizable(linearizabilityModels.store, historyOf(seed, randomAtomicKeyValueStore)),
      checkLinearizable(linearizabilityModels.tickets, historyOf(seed, randomAtomicTicketCounter)),
    ];
    expect(verdicts, text).toEqual(verdicts.map(() => ({ type: 'linearizable' })));
  }
});

/** Expects the checker's verdict on each mutated history to match the reference definition. */
function isFound<State, Whole, Input, Output>(
  mutation: HistoryMutation<Input, Output>,
  model: Model<State, Input, Output>,
  whole: Model<Whole, Input, Output>,
  objectOf: (prng: Prng) => AtomicObject<Input, Output>,
): void {
  let wrong = 0;
  for (let seed = 0; seed < seedsMax && wrong < wanted; seed++) {
    const all = [...mutation.changed(historyOf(seed, objectOf))];
    if (all.length === 0) continue;
    const index = new Prng(seed).below(all.length);
    const changed = must(all[index], 'a changed history');
    const expected = isLinearizable(whole, changed) ? 'linearizable' : 'not-linearizable';
    expect(checkLinearizable(model, changed).type, `seed ${seed}, change ${index}`).toBe(expected);
    if (expected === 'not-linearizable') wrong++;
  }
  expect(wrong).toBe(wanted);
}

function historyOf<Input, Output>(
  seed: number,
  objectOf: (prng: Prng) => AtomicObject<Input, Output>,
): readonly TimedOperation<Input, Output>[] {
  const prng = new Prng(seed);
  return linearizableHistory(prng, objectOf(prng));
}
