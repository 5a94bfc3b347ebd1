import { describe, expect, it } from 'vitest';
import { checkLog, type LogCheckOptions } from './check.ts';
import type { Append, FinalLog, LogHistory, NumberRead } from './history.ts';
import { generateValidLogHistory } from './testing/model-log.ts';

const append = (client: string, callMs: number, toy: string, output?: number | 'failed'): Append => ({
  client,
  callMs,
  input: toy,
  answer: output === undefined ? undefined : { returnMs: callMs + 5, output },
});
const read = (client: string, callMs: number, number: number, output: string | null): NumberRead => ({
  client,
  callMs,
  input: number,
  answer: { returnMs: callMs + 5, output },
});
const holding = (replica: string, ...contents: string[]): FinalLog => ({
  replica,
  entries: contents.map((content, number) => ({ number, content })),
});

function told(history: Partial<LogHistory>, options?: LogCheckOptions): readonly string[] {
  const verdict = checkLog({ appends: [], reads: [], finals: [], ...history }, options);
  return verdict.ok ? [] : verdict.violation.lines;
}

describe('log violations', () => {
  it('reports a number that was assigned twice', () => {
    const appends = [append('a', 0, 'Tux', 0), append('b', 2, 'Uno', 0)];
    expect(told({ appends, finals: [holding('1', 'Tux')] })).toEqual([
      'Number 0 was given twice.',
      '  ms  0  2                5  7',
      '  a   |-append "Tux" -> 0-|',
      '  b      |-append "Uno" -> 0-|',
    ]);
  });

  it('reports an acknowledged entry that is lost or altered', () => {
    const appends = [append('a', 0, 'Tux', 0)];
    expect(told({ appends, finals: [holding('1')] })[0]).toBe('Number 0 is not there: the log is empty.');
    const finals = [holding('1', 'Uno')];
    expect(told({ appends, finals })[0]).toBe('Number 0 is "Uno" in the end.');
  });

  it('reports a later append that got a lower number', () => {
    const appends = [append('a', 0, 'Tux', 1), append('b', 10, 'Uno', 0), append('c', 11, 'Lego', 2)];
    expect(told({ appends, finals: [holding('1', 'Uno', 'Tux', 'Lego')] })).toEqual([
      'Number 0 was got by a call that began after 1 was there.',
      '  ms  0                   5  10                  15',
      '  a   |-append "Tux" -> 1-|',
      '  b                          |-append "Uno" -> 0-|',
    ]);
  });

  it('reports a read that misses an acknowledged entry', () => {
    const appends = [append('a', 0, 'Tux', 0)];
    const reads = [read('b', 6, 0, null)];
    const finals = [holding('1', 'Tux')];
    expect(told({ appends, reads, finals })[0]).toBe(
      'Nothing was found at 0 by a call that began after 0 was there.',
    );
  });

  it('reports an entry whose append was reported as failed', () => {
    const appends = [append('a', 0, 'Tux', 0), append('b', 10, 'Tux', 'failed')];
    expect(told({ appends, finals: [holding('1', 'Tux', 'Tux')] })).toEqual([
      'Number 1 is "Tux", which no request explains. Those that requested it:',
      '  ms  0                   5  10                       15',
      '  a   |-append "Tux" -> 0-|',
      '  b                          |-append "Tux" -> failed-|',
    ]);
  });

  it('reports an entry that no client appended', () => {
    expect(told({ finals: [holding('1', 'Tux')] })).toEqual([
      'Number 0 is "Tux", which no client requested.',
    ]);
  });

  it('reports replicas that differ or have a gap', () => {
    const [one, other] = [holding('order-1', 'Tux'), holding('order-2', 'Uno')];
    expect(told({ finals: [one, other] })).toEqual(['Number 0 is "Uno" at order-2 and "Tux" at order-1.']);
    expect(told({ finals: [one, holding('order-3')] })).toEqual([
      'order-3 has 0 entries and order-1 has 1.',
    ]);
    const gap = { replica: 'order-1', entries: [0, 2].map((number) => ({ number, content: 'Tux' })) };
    expect(told({ finals: [gap] })).toEqual(['order-1 has number 2 behind 0, where 1 belongs.']);
  });
});

describe('an append without a response', () => {
  const finals = [holding('1', 'Tux', 'Tux')];

  it('an unacknowledged append may appear in the log once or not at all', () => {
    const appends = [append('a', 0, 'Tux', 0), append('b', 0, 'Tux')];
    expect(told({ appends, finals })).toEqual([]);
    expect(told({ appends, finals: [holding('1', 'Tux')] })).toEqual([]);
    expect(told({ appends, finals: [holding('1', 'Tux', 'Tux', 'Tux')] })[0]).toMatch(/^Number 2 is "Tux"/);
  });

  it('an unacknowledged append cannot explain an entry that existed before it was called', () => {
    const appends = [append('a', 0, 'Tux', 1), append('b', 6, 'Tux')];
    expect(told({ appends, finals })[0]).toMatch(/^Number 0 is "Tux", which no request explains/);
    const earlier = [append('a', 0, 'Tux', 1), append('b', 5, 'Tux')];
    expect(told({ appends: earlier, finals })).toEqual([]);
  });
});

describe('options', () => {
  const finals = [holding('1', 'Uno', 'Tux', 'Tux')];
  const appends = [append('a', 0, 'Tux', 1), append('a', 10, 'Tux', 2)];

  it('firstNumber: earlier entries need no append, must be readable and are not reassigned', () => {
    expect(told({ appends, finals })[0]).toBe('Number 0 is "Uno", which no client requested.');
    expect(told({ appends, finals }, { firstNumber: 1 })).toEqual([]);
    expect(told({ appends, finals }, { firstNumber: 2 })[0]).toBe(
      'Number 1 was given again: the log had 2 entries at the beginning.',
    );
    const reads = [read('b', 0, 0, null)];
    expect(told({ reads, finals }, { firstNumber: 3 })[0]).toBe(
      'Number 0 was not found: the log had 3 entries at the beginning.',
    );
  });

  it('isForeign: matching entries need no append in the history', () => {
    expect(told({ appends, finals }, { isForeign: (content) => content === 'Uno' })).toEqual([]);
    expect(told({ appends, finals }, { isForeign: (content) => content === 'Tux' })).toHaveLength(1);
  });
});

it('compares the observations of clients with each other when there are no final logs', () => {
  const appends = [append('a', 0, 'Tux', 0)];
  expect(told({ appends, reads: [read('b', 0, 0, 'Tux')] })).toEqual([]);
  expect(told({ appends, reads: [read('b', 0, 0, 'Uno')] })[0]).toBe(
    'Two clients received different results for number 0.',
  );
  expect(told({ appends: [...appends, append('b', 0, 'Tux', 0)] })[0]).toBe('Number 0 was given twice.');
});

it('rejects an operation that returns before its call', () => {
  const appends = [{ client: 'a', callMs: 5, input: 'Tux', answer: { returnMs: 4, output: 0 } }];
  expect(() => told({ appends })).toThrow(/returns at 4/);
});

it('checks 200,000 operations within five seconds, and finds one violation among them', () => {
  const options = { seed: 1, clients: 50, operations: 200_000, lostShare: 0.01, takesMsMax: 20 };
  const history = generateValidLogHistory(options, 1_000_000_000, 0.01);
  const startMs = performance.now();
  expect(checkLog(history), 'seed 1').toEqual({ ok: true });
  expect(performance.now() - startMs).toBeLessThan(5_000);
  const index = history.appends.findIndex(({ answer }) => answer?.output === 60_000);
  const one = history.appends[index] as Append;
  const failed: Append = { ...one, answer: { returnMs: one.callMs + 20, output: 'failed' } };
  const verdict = checkLog({ ...history, appends: history.appends.with(index, failed) });
  expect(verdict).toMatchObject({ ok: false, violation: { kind: 'unexplained' } });
});
