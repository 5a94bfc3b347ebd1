import { describe, expect, it } from 'vitest';
import { transactionStateOf, wakeTransaction } from './record.ts';
import { applySagaStepOutcome, resumeSagaRecord } from './saga.ts';

/** Returns a saga whose first step is done, and whose second is being attempted. */
function attempting(second) {
  const steps = [
    { name: 'hold', kind: 'local' },
    { name: 'pay', kind: 'step', ...second },
  ];
  const record = {
    id: '000fff',
    kind: 'saga',
    failures: 0,
    steps: steps.map((step) => ({ ...step, state: 'pending', attempts: 0 })),
  };
  resumeSagaRecord(record, 0, 10);
  applySagaStepOutcome(record, { type: 'done' }, 0);
  return record;
}

/** Simulates a coordinator crash during every attempt, while `goesOn` returns true and the saga is due. */
function crash(record, attemptsMax, goesOn = () => true) {
  for (let round = 0; round < 100 && record.dueMs !== null && goesOn(); round++)
    resumeSagaRecord(record, record.dueMs, attemptsMax);
}

describe('a step that kills its process', () => {
  it.each([
    [1, 2],
    [3, 3],
    [10, 5],
  ])('a crashing step with attemptsMax %i is compensated after %i attempts', (attemptsMax, attempts) => {
    const record = attempting();
    crash(record, attemptsMax, () => record.decision === undefined);
    expect(record.steps[1]).toMatchObject({ state: 'compensating', attempts });
  });

  it.each([
    ['is the pivot', { isPivot: true }, 10],
    ['is final', { isFinal: true }, 10],
    ['is never given up', {}, Number.POSITIVE_INFINITY],
  ])('a step that kills its process waits for an operator if it %s', (_, step, attemptsMax) => {
    const record = attempting(step);
    crash(record, attemptsMax);
    expect([transactionStateOf(record), record.dueMs, record.steps[1].attempts]).toEqual([
      'stuck',
      null,
      5,
    ]);
    wakeTransaction(record, 0);
    resumeSagaRecord(record, 0, attemptsMax);
    applySagaStepOutcome(record, { type: 'done' }, 0);
    expect(transactionStateOf(record)).toBe('committed');
  });

  it('a saga waits for an operator if a compensation also kills its process', () => {
    const record = attempting();
    crash(record, 2);
    expect([transactionStateOf(record), record.dueMs, record.steps[1].compensationAttempts]).toEqual([
      'stuck',
      null,
      5,
    ]);
  });
});

it('gives up a failing step after about 20 s, and marks a failing pivot stuck after about 70 s', () => {
  const failUntil = (record, state) => {
    for (let nowMs = 0; ; resumeSagaRecord(record, nowMs, 10)) {
      applySagaStepOutcome(record, { type: 'failed', error: 'down', attemptsMax: 10 }, nowMs);
      if (transactionStateOf(record) === state)
        return [Math.round(nowMs / 10_000) * 10, record.dueMs - nowMs];
      nowMs = record.dueMs;
    }
  };
  expect(failUntil(attempting(), 'compensating')[0]).toBe(20);
  expect(failUntil(attempting({ isPivot: true }), 'stuck')).toEqual([70, 30_000]);
});

it('makes a saga stuck, and does not give it up, while the program lacks its step', () => {
  const record = attempting();
  for (let count = 0; count < 20; count++) {
    applySagaStepOutcome(record, { type: 'missing', error: 'no step pay' }, 0);
    resumeSagaRecord(record, 0, 10);
  }
  expect([transactionStateOf(record), record.decision, record.steps[1].error]).toEqual([
    'stuck',
    undefined,
    'no step pay',
  ]);
});

it('keeps retrying a final step that sets no attemptsMax', () => {
  const record = attempting({ isFinal: true });
  for (let count = 0; count < 20; count++) {
    applySagaStepOutcome(record, { type: 'failed', error: 'down' }, 0);
    resumeSagaRecord(record, 0);
  }
  expect([transactionStateOf(record), record.decision]).toEqual(['stuck', undefined]);
});

it('ends as abandoned if an earlier release accepts a cancellation during a final step', () => {
  const record = attempting({ isFinal: true });
  record.isCancelled = true;
  while (record.finishedMs === undefined) applySagaStepOutcome(record, { type: 'done' }, 0);
  expect([transactionStateOf(record), record.cause.code]).toEqual(['abandoned', 'unknown']);
});
