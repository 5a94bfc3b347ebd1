import { expect, it } from 'vitest';
import { buildCounterExample, type CounterExample } from './counter-example.ts';
import { type RegisterInput, type RegisterOutput, registerModel } from './models/register.ts';
import { ticketModel } from './models/tickets.ts';
import type { TimedOperation } from './operation.ts';
import { LinearizationSearch } from './search.ts';
import { parseAsciiHistoryDiagram, parseAtomicRegisterOperation } from './testing/drawn.ts';
import {
  linearizabilityModels,
  randomAtomicObjectHistory,
  randomAtomicRegister,
} from './testing/random-history.ts';
import { isLinearizable } from './testing/reference.ts';

const seeds = 2_000;

it('shows a stale read', () => {
  expect(
    told(`
    a: |write 1|   |write 2|
    b:     |read 1|           |read 1|`),
  ).toEqual([
    'No order explains these 3 operations, whatever became of the other one.',
    '  ms  7         15  19        27  30          37',
    '  a   |-write 1-|   |-write 2-|',
    '  b                               |-read -> 1-|',
    'The longest order that fits: a write 1, a write 2. Then the value is 2.',
    'b read -> 1 cannot be placed.',
  ]);
});

it('shows a read of a value that was never written', () => {
  expect(
    told(`
    a: |write 1|   |write 2|
    b:                        |read 7|`),
  ).toEqual([
    'No order explains this operation, whatever became of the other 2.',
    '  ms  30          37',
    '  b   |-read -> 7-|',
    'At first the value is nothing.',
    'b read -> 7 cannot be placed.',
  ]);
});

it('includes the writes of the values that were read', () => {
  expect(
    told(`
    a: |write 1|
    b: |write 2|
    c:             |read 2|  |read 1|`),
  ).toEqual([
    'No order explains these 4 operations.',
    '  ms  7         15  19          26  29          36',
    '  a   |-write 1-|',
    '  b   |-write 2-|',
    '  c                 |-read -> 2-|   |-read -> 1-|',
    'The longest order that fits: a write 1, b write 2, c read -> 2. Then the value is 2.',
    'c read -> 1 cannot be placed.',
  ]);
});

it('draws an operation without a response open-ended, on its own line', () => {
  expect(
    told(`
    a: |write 2 ...
    a:                |write 1||read 2| |write 1| |read 2|`),
  ).toEqual([
    'No order explains these 4 operations, whatever became of the other one.',
    '  ms  7  31          38  40        48  50          57',
    '  a   |-write 2 ...',
    '  a      |-read -> 2-|   |-write 1-|   |-read -> 2-|',
    'The longest order that fits: a write 2, a read -> 2, a write 1. Then the value is 1.',
    'a read -> 2 cannot be placed.',
  ]);
});

it('lists the operations when a diagram would be too wide', () => {
  const swap = (value: number, callMs: number): TimedOperation<RegisterInput, RegisterOutput> => ({
    client: 'a',
    callMs,
    input: { type: 'cas', expected: value === 1 ? null : value - 1, value },
    answer: { returnMs: callMs + 5, output: true },
  });
  const swaps = Array.from({ length: 12 }, (_, index) => swap(index + 1, 10 * index));
  const { lines } = toldOf([...swaps, swap(12, 200)]);
  expect(lines.slice(0, 3)).toEqual([
    'No order explains these 13 operations.',
    '  a cas nothing to 1 -> done, 0 to 5 ms',
    '  a cas 1 to 2 -> done, 10 to 15 ms',
  ]);
  expect(lines.at(-1)).toBe('a cas 11 to 12 -> done cannot be placed.');
});

it('prints an operation of the longest linearization without a response that contradicts the model', () => {
  const buy = (client: string, callMs: number, returnMs: number, output: number) => ({
    client,
    callMs,
    input: 'buy',
    answer: { returnMs, output },
  });
  const history = [buy('a', 0, 5, 1), buy('b', 1, 2, 0), buy('c', 6, 7, 2), buy('d', 8, 9, 2)];
  const search = new LinearizationSearch(ticketModel(), history);
  search.run(Number.POSITIVE_INFINITY);
  expect(buildCounterExample(ticketModel(), history, search.best).lines.slice(-2)).toEqual([
    'The longest order that fits: a buy, b buy, c buy -> 2. Then the next number is 3.',
    'd buy -> 2 cannot be placed.',
  ]);
});

it('every counter-example is non-linearizable on its own', () => {
  for (let seed = 0; seed < seeds; seed++) {
    const history = randomAtomicObjectHistory(seed, randomAtomicRegister);
    if (isLinearizable(linearizabilityModels.register, history)) continue;
    const { operations, lines } = toldOf(history);
    const text = `randomAtomicObjectHistory(${seed}, registerOf):\n${lines.join('\n')}`;
    expect(isLinearizable(linearizabilityModels.register, operations), text).toBe(false);
  }
});

function told(picture: string): readonly string[] {
  return toldOf(parseAsciiHistoryDiagram(picture, parseAtomicRegisterOperation)).lines;
}

function toldOf(
  history: readonly TimedOperation<RegisterInput, RegisterOutput>[],
): CounterExample<RegisterInput, RegisterOutput> {
  const search = new LinearizationSearch(registerModel(), history);
  expect(search.run(Number.POSITIVE_INFINITY)).toBe('not-linearizable');
  return buildCounterExample(registerModel(), history, search.best);
}
