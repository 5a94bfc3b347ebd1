import { expect, it } from 'vitest';
import { rowsOf } from './replay-rows.ts';

/** Each entry leaves a picture of its own. Sentences in brackets are routine, and `key` is the key row. */
function rows(sentences, { showsRoutine = false, open = [] } = {}) {
  const entries = sentences.map((sentence, index) => ({
    sentence,
    fate: 'received',
    isRoutine: sentence.startsWith('('),
    isKey: sentence === 'key',
    moment: index + 1,
  }));
  const moments = [undefined, ...sentences].map((_, index) => ({
    picture: { rows: [index] },
    processes: [],
  }));
  return rowsOf({ entries, moments }, { showsRoutine, openFolds: new Set(open) });
}

const outline = (...args) =>
  rows(...args).map((row) => `${row.entry?.sentence ?? row.entries?.length ?? row.kind} @${row.moment}`);
const times = (count, ...sentences) => Array.from({ length: count }, () => sentences).flat();
const overload = [...times(11, 'ask', 'pass on'), 'refuse', ...times(10, 'respond')];

it('folds the repeats of a long replay, and shows the picture that they leave', () => {
  expect(outline(overload)).toEqual([
    'start @0',
    'ask @1',
    'pass on @2',
    '20 @22',
    'refuse @23',
    'respond @24',
    '9 @33',
  ]);
});

it('puts the entries of an open fold after it', () => {
  expect(outline(overload, { open: [2] }).slice(2, 6)).toEqual([
    'pass on @2',
    '20 @2',
    'ask @3',
    'pass on @4',
  ]);
});

it('folds nothing in a short replay', () => {
  expect(rows(times(20, 'ask'))).toHaveLength(21);
});

const distinct = (count, word) => Array.from({ length: count }, (_, index) => `${word} ${index + 1}`);

it('folds a replay without repeats to twenty rows, between its key row and its last five', () => {
  const lines = outline(['key', ...distinct(27, 'row'), '(heartbeat)']);

  expect(lines).toHaveLength(20);
  expect(lines.slice(12, 15)).toEqual(['row 11 @12', '11 @23', 'row 23 @24']);
});

it('never folds the key row or what leads to it as excess', () => {
  const lines = outline([...distinct(20, 'before'), 'key', ...distinct(9, 'after')]);

  expect(lines.slice(20, 24)).toEqual(['before 20 @20', 'key @21', '4 @25', 'after 5 @26']);
  expect(rows(distinct(30, 'no key'))).toHaveLength(31);
});

it('counts entries as repeats although their measured times differ', () => {
  const timeouts = Array.from({ length: 21 }, (_, index) => `gives up after ${index} ms`);
  expect(outline(timeouts)).toEqual(['start @0', 'gives up after 0 ms @1', '20 @21']);
});

it('starts after the setup, and ends with what hidden entries have changed', () => {
  const sentences = ['(sign up)', 'ask', '(heartbeat)'];

  expect(outline(sentences)).toEqual(['start @1', 'ask @2', 'end @3']);
  expect(outline(sentences, { showsRoutine: true })).toEqual([
    'start @0',
    '(sign up) @1',
    'ask @2',
    '(heartbeat) @3',
  ]);
});
