import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../foundation/std/index.ts';
import { checkLinearizable } from './check.ts';
import type { Model } from './model.ts';
import type { AtomicObject } from './testing/atomic-object.ts';
import {
  linearizabilityModels,
  randomAtomicKeyValueStore,
  randomAtomicObjectHistory,
  randomAtomicRegister,
  randomAtomicTicketCounter,
} from './testing/random-history.ts';
import { isLinearizable } from './testing/reference.ts';
import { unpartitionedKeyValueModel } from './testing/whole-store.ts';

const seeds = 10_000;

describe('the linearizability checker agrees with the reference definition', () => {
  it('agrees with the reference on histories of a register', () =>
    agree(
      'randomRegister',
      linearizabilityModels.register,
      linearizabilityModels.register,
      randomAtomicRegister,
    ));
  it('agrees with the reference on a store split by key', () =>
    agree(
      'randomStore',
      linearizabilityModels.store,
      unpartitionedKeyValueModel,
      randomAtomicKeyValueStore,
    ));
  it('agrees with the reference on histories of an unpartitioned key-value store', () =>
    agree(
      'randomStore',
      unpartitionedKeyValueModel,
      unpartitionedKeyValueModel,
      randomAtomicKeyValueStore,
    ));
  it('agrees with the reference on histories of a ticket counter', () =>
    agree(
      'randomTickets',
      linearizabilityModels.tickets,
      linearizabilityModels.tickets,
      randomAtomicTicketCounter,
    ));
});

function agree<State, Whole, Input, Output>(
  name: string,
  model: Model<State, Input, Output>,
  whole: Model<Whole, Input, Output>,
  objectOf: (prng: Prng) => AtomicObject<Input, Output>,
): void {
  let wrong = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const history = randomAtomicObjectHistory(seed, objectOf);
    const expected = isLinearizable(whole, history) ? 'linearizable' : 'not-linearizable';
    const { type } = checkLinearizable(model, history);
    if (type !== expected) {
      expect.fail(
        `randomAtomicObjectHistory(${seed}, ${name}): the checker says ${type}, the definition ${expected}.`,
      );
    }
    if (type === 'not-linearizable') wrong++;
  }
  // Both linearizable and non-linearizable histories must be common.
  expect(wrong).toBeGreaterThan(seeds / 8);
  expect(wrong).toBeLessThan((7 * seeds) / 8);
}
