import { expect, it } from 'vitest';
import { RepeatedFailures } from './repeated-failures.ts';

const crashed = { kind: 'ended', exit: { code: 1, signal: null, asked: false }, againInMs: 50 };
const errorAt = (second, text) => [`2026-01-01 10:00:0${second} ERROR ${text}`, '    at start'];

it('shows an error of a start once for all instances and attempts, and again after a recovery', () => {
  const failures = new RepeatedFailures();
  expect(failures.outputLines('a-1', errorAt(0, 'no key'))).toHaveLength(2);
  expect(failures.outputLines('a-2', errorAt(1, 'no key'))).toEqual([]);
  expect(failures.reportLines('a-1', crashed, 'text')).toEqual([
    expect.stringContaining('exited with code 1'),
  ]);
  expect(failures.outputLines('a-1', errorAt(2, 'no key'))).toEqual([]);
  expect(failures.reportLines('a-1', crashed, 'text')).toEqual([]);
  expect(failures.outputLines('a-1', errorAt(3, 'wrong key'))).toHaveLength(2);

  failures.reportLines('a-1', { kind: 'ready' }, 'text');
  for (const second of [4, 5])
    expect(failures.outputLines('a-1', errorAt(second, 'no key'))).toHaveLength(2);
  expect(failures.reportLines('a-1', crashed, 'text')).toEqual(['text']);
  expect(failures.outputLines('a-1', errorAt(6, 'no key'))).toHaveLength(2);
});
