import { expect, it } from 'vitest';
import { parseRaftLogShorthand } from '../../testing/entries.ts';
import { InMemoryLog } from '../raft/log.ts';
import { findDivergence } from './leader-conflicts.ts';

function logOf(text) {
  const log = new InMemoryLog();
  for (const entry of parseRaftLogShorthand(text)) log.append(entry);
  return log;
}

/** A request whose previous entry is `term/index`. */
function request(behind, entries) {
  const [term, index] = behind.split('/').map(Number);
  return { previous: { term, index }, entries: parseRaftLogShorthand(entries) };
}

it.each([
  ['at its last entry', '0/0', '1 1 1 1', 3],
  ['in an entry of a later term', '0/0', '1 5', 2],
  ['before the entries', '5/2', '', 2],
])('finds a conflict with a snapshot %s', (_where, behind, entries, index) => {
  const log = logOf('1 4 4 4');
  log.dropUntil(3);
  expect(findDivergence(log, 0, request(behind, entries))).toBe(index);
});

it('finds a conflict with an applied entry, and leaves one with a later entry to Raft', () => {
  expect(findDivergence(logOf('1 1 2'), 2, request('1/1', '3'))).toBe(2);
  expect(findDivergence(logOf('1 1 2'), 2, request('1/2', '3'))).toBeUndefined();
});
