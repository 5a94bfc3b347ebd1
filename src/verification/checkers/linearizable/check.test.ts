import { describe, expect, it } from 'vitest';
import { checkLinearizable } from './check.ts';
import { type KeyValueInput, keyValueModel } from './models/key-value.ts';
import { type RegisterInput, type RegisterOutput, registerModel } from './models/register.ts';
import { ticketModel } from './models/tickets.ts';
import type { TimedOperation } from './operation.ts';
import { simulateAtomicHistory } from './testing/atomic-object.ts';
import { parseAsciiHistoryDiagram, parseAtomicRegisterOperation } from './testing/drawn.ts';
import { AtomicKeyValueStore, AtomicRegister, AtomicTicketCounter } from './testing/objects.ts';

const large = { seed: 7, clients: 10, operations: 100_000, lostShare: 0.01, takesMsMax: 100 };

describe('a history of 100,000 operations by ten clients', () => {
  const history = simulateAtomicHistory(new AtomicKeyValueStore(100), large);

  it('a large history is linearizable for an atomic store of 100 keys', () => {
    expect(checkLinearizable(keyValueModel, history), 'seed 7').toEqual({ type: 'linearizable' });
  });

  it('a large history gets a three-operation counter-example when one get returns a stale value', () => {
    const index = history.findIndex(({ input }, at) => at > 60_000 && input.type === 'get');
    const get = history[index];
    const put = history.find(({ input }) => input.type === 'put' && input.key === get?.input.key);
    if (get?.answer === undefined || put?.input.type !== 'put') expect.fail('seed 7 has no such get');
    const answer = { ...get.answer, output: put.input.value };
    const verdict = checkLinearizable(keyValueModel, history.with(index, { ...get, answer }));
    if (verdict.type !== 'not-linearizable') expect.fail(verdict.type);
    expect(verdict.counterExample.operations).toHaveLength(3);
    expect(verdict.counterExample.stuck.answer).toBe(answer);
  });

  it('a large history is linearizable for an atomic register and an atomic counter', () => {
    const register = simulateAtomicHistory(new AtomicRegister(50), { ...large, lostShare: 0 });
    expect(checkLinearizable(registerModel(), register), 'seed 7').toEqual({ type: 'linearizable' });
    const tickets = simulateAtomicHistory(new AtomicTicketCounter(150_000), large);
    expect(checkLinearizable(ticketModel(), tickets), 'seed 7').toEqual({ type: 'linearizable' });
  });
});

describe('the step budget', () => {
  // Concurrent compare-and-swaps, followed by a read of a value that they have overwritten.
  const row = (client: string, text: string): string => `${client}: |${text.padEnd(20)}|`;
  const swaps = Array.from({ length: 9 }, (_, index) => row(`c${index}`, `cas ${index} ${index + 1} done`));
  const right = parseAsciiHistoryDiagram(
    [row('a', 'write 0'), ...swaps].join('\n'),
    parseAtomicRegisterOperation,
  );
  const wrong = [
    ...right,
    ...parseAsciiHistoryDiagram('b:                         |read 5|', parseAtomicRegisterOperation),
  ];

  it('the step budget makes the verdict undecided when it is exhausted', () => {
    const verdict = checkLinearizable(registerModel(), wrong, { stepsMax: 5 });
    expect(verdict).toEqual({ type: 'undecided', steps: expect.any(Number) });
  });

  it('the step budget never causes a wrong verdict, whatever its size', () => {
    for (const [history, type] of [
      [right, 'linearizable'],
      [wrong, 'not-linearizable'],
    ] as const) {
      expect(checkLinearizable(registerModel(), history).type).toBe(type);
      for (let stepsMax = 0; stepsMax < 200; stepsMax++) {
        const limited = checkLinearizable(registerModel(), history, { stepsMax }).type;
        expect(['undecided', type], `stepsMax ${stepsMax}`).toContain(limited);
      }
    }
  });

  it('the step budget is shared between partitions, so an undecided one does not hide a violation', () => {
    const undecided = ofKey('x', right);
    const stale = ofKey('y', parseAsciiHistoryDiagram('z: |read 4|', parseAtomicRegisterOperation));
    expect(checkLinearizable(keyValueModel, undecided, { stepsMax: 6 }).type).toBe('undecided');
    const verdict = checkLinearizable(keyValueModel, [...undecided, ...stale], { stepsMax: 6 });
    expect(verdict.type).toBe('not-linearizable');
  });
});

describe('invalid operation times', () => {
  it.each([
    ['a return before the call', 3, 2],
    ['a NaN call time', Number.NaN, 2],
    ['a NaN return time', 3, Number.NaN],
  ])('invalid operation times are rejected: %s', (_, callMs, returnMs) => {
    const history = [
      { client: 'a', callMs, input: { type: 'read' } as const, answer: { returnMs, output: null } },
    ];
    expect(() => checkLinearizable(registerModel(), history)).toThrow(
      expect.objectContaining({ code: 'invalid_argument' }),
    );
  });
});

function ofKey(
  key: string,
  history: readonly TimedOperation<RegisterInput, RegisterOutput>[],
): readonly TimedOperation<KeyValueInput, RegisterOutput>[] {
  return history.map(({ input, ...rest }) => {
    if (input.type === 'read') return { ...rest, input: { type: 'get', key } };
    return { ...rest, input: input.type === 'write' ? { ...input, type: 'put', key } : { ...input, key } };
  });
}
