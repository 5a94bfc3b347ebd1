import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { limits } from '../limits.ts';
import { ExplorationProgress } from './exploration-progress.ts';

const lines = [];
let progress: ExplorationProgress;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
  progress = new ExplorationProgress((line) => lines.push(line), { isTerminal: true });
});
afterEach(() => vi.useRealTimers());

function linesOfNextPeriod() {
  vi.advanceTimersByTime(limits.explorationProgressMs);
  return lines.splice(0);
}

it('reports a slow start until it ends', () => {
  progress.beginStart();
  expect(linesOfNextPeriod()).toEqual(['Preparing the database and starting the program, 5 s so far.']);

  progress.end();
  expect(linesOfNextPeriod()).toEqual([]);
});

it('prints one line for all shards, also while they are silent', () => {
  progress.note(0, 'racing', 1_000);
  progress.note(1, 'replaying', 5);
  const line = 'Exploring: racing; replaying, 1,005 trials so far.';

  expect(linesOfNextPeriod()).toEqual([line]);
  expect(linesOfNextPeriod()).toEqual([line]);
});

it('counts the trials of a shard that has ended, and stops with the last shard', () => {
  progress.note(0, 'racing', 10);
  progress.note(1, 'replaying', 5);
  progress.endShard(0);
  expect(linesOfNextPeriod()).toEqual(['Exploring: replaying, 15 trials so far.']);

  progress.endShard(1);
  expect(linesOfNextPeriod()).toEqual([]);
});

it('doubles the interval, up to two minutes', () => {
  progress.beginStart();
  vi.advanceTimersByTime(400_000);
  const seconds = lines.splice(0).map((line) => Number(/\d+/.exec(line)));
  expect(seconds).toEqual([5, 10, 20, 40, 80, 160, 280, 400]);
});

it('writes six lines to a log in half an hour, and is never silent for ten minutes', () => {
  new ExplorationProgress((line) => lines.push(line), { isTerminal: false }).beginStart();
  vi.advanceTimersByTime(1_800_000);
  const seconds = lines.splice(0).map((line) => Number(/\d+/.exec(line)));
  expect(seconds).toEqual([5, 30, 180, 720, 1_260, 1_800]);
});

it.each([
  ['every cause to a terminal', true, ['a', 'b', 'c', 'd', 'e']],
  ['only the worst cause so far to a log', false, ['a', 'd']],
])('prints %s', (_, isTerminal, expected) => {
  progress = new ExplorationProgress((line) => lines.push(line), { isTerminal });
  for (const [line, rank] of Object.entries({ a: 2, b: 3, c: 2, d: 1, e: 1 }))
    progress.noteFinding(line, rank);
  expect(lines.splice(0)).toEqual(expected);
});
