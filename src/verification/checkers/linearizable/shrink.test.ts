import { expect, it } from 'vitest';
import type { Prng } from '../../../foundation/std/index.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';
import { LinearizationSearch } from './search.ts';
import { asPendingOperation, CounterExampleShrinker } from './shrink.ts';
import type { AtomicObject } from './testing/atomic-object.ts';
import {
  linearizabilityModels,
  randomAtomicKeyValueStore,
  randomAtomicObjectHistory,
  randomAtomicRegister,
  randomAtomicTicketCounter,
} from './testing/random-history.ts';
import { isLinearizable, longestLinearizablePrefixLength } from './testing/reference.ts';

const seeds = 1_500;

it('shrinks a register history to a minimal violation', () =>
  holds('randomRegister', linearizabilityModels.register, randomAtomicRegister));
it('shrinks a store history to a minimal violation', () =>
  holds('randomStore', linearizabilityModels.store, randomAtomicKeyValueStore));
it('shrinks a ticket history to a minimal violation', () =>
  holds('randomTickets', linearizabilityModels.tickets, randomAtomicTicketCounter));

function holds<State, Input, Output>(
  name: string,
  model: Model<State, Input, Output>,
  objectOf: (prng: Prng) => AtomicObject<Input, Output>,
): void {
  let wrong = 0;
  for (let seed = 0; seed < seeds; seed++) {
    for (const part of model.partition(randomAtomicObjectHistory(seed, objectOf))) {
      const search = new LinearizationSearch(model, part);
      if (search.run(Number.POSITIVE_INFINITY) !== 'not-linearizable') continue;
      wrong++;
      check(model, part, search.best, `randomAtomicObjectHistory(${seed}, ${name})`);
    }
  }
  expect(wrong).toBeGreaterThan(seeds / 8);
}

/**
 * Checks against the definition that every kept operation is needed, and that the reported order is valid and
 * the longest.
 */
function check<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: readonly TimedOperation<Input, Output>[],
  longest: readonly number[],
  text: string,
): void {
  const { kept, best } = new CounterExampleShrinker(model, part, longest).run();
  const withKept = (isKept: (operation: TimedOperation<Input, Output>) => boolean) =>
    part.map((operation) => (isKept(operation) ? operation : asPendingOperation(operation)));
  expect(
    isLinearizable(
      model,
      withKept((each) => kept.has(each)),
    ),
    text,
  ).toBe(false);
  for (const one of kept) {
    const isExplained = isLinearizable(
      model,
      withKept((each) => kept.has(each) && each !== one),
    );
    expect(isExplained, `${text} without ${one.client} at ${one.callMs}`).toBe(true);
  }
  const answered = best.filter((each) => kept.has(each) && each.answer !== undefined);
  expect(answered.length, text).toBe(
    longestLinearizablePrefixLength(
      model,
      withKept((each) => kept.has(each)),
    ),
  );
  const states: (State | undefined)[] = [model.initial()];
  for (const { input, answer } of best.map((each) => (kept.has(each) ? each : asPendingOperation(each)))) {
    states.push(model.step(states.at(-1) as State, input, answer));
  }
  expect(states, text).not.toContain(undefined);
}
