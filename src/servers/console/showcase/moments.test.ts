import { expect, it } from 'vitest';
import { withUnknownFacts } from './moments.ts';
import { ActionRecording } from './recording.ts';
import { replayOf } from './replay.ts';

const names = ['a', 'b'];
const processes = names.map((instance, index) => ({ instance, service: 's', port: 8000 + index }));
const state = (source, atMs, topic, value, id) => [
  source,
  { type: 'state', topic, state: value, atMs, id },
];
const term = (source, atMs, value, id) => state(source, atMs, 'term', value, id);
const liveness = (source, atMs, value) => state(source, atMs, 'liveness', value);
const sent = (source, atMs, id) => [
  source,
  { type: 'sent', id, atMs, to: `:${source === 'a' ? 8001 : 8000}`, description: { label: id, text: id } },
];
const start = [liveness('a', 1, 'up'), liveness('b', 1, 'up'), term('a', 2, 1), term('b', 2, 1)];

const recall = ({ stateOf }) => ({
  rows: [names.map((name) => ({ name, facts: { term: stateOf(name, 'term') ?? '?' } }))],
  links: [{ from: 'a', to: 'b' }],
});

/** The action lasts from 100 to 200 ms. */
function replay(events, interventions = []) {
  const recording = new ActionRecording(100);
  recording.end(200);
  recording.interventions.push(...interventions);
  for (const [source, event] of [...start, ...events]) recording.add(source, event);
  return replayOf({ recording, boxes: names, processes, gaps: [], nowMs: 10_000, recall });
}

/** Returns both boxes before the action, at each entry, and at the end. */
function boxes(...args) {
  const { entries, moments } = replay(...args);
  const shown = [moments[0], ...entries.map(({ moment }) => moments[moment]), moments.at(-1)];
  return shown.map(({ picture, processes }) =>
    picture.rows[0].map(({ facts }, index) => `${processes[index].state} ${facts.term}`).join(', '),
  );
}

it('shows a change with the message that made it, although others were sent before it arrived', () => {
  const events = [sent('a', 110, 'x'), sent('a', 111, 'y'), term('b', 120, 2, 'x')];
  expect(boxes(events)).toEqual(['up 1, up 1', 'up 1, up 2', 'up 1, up 2', 'up 1, up 2']);
});

it('never shows a change before something that its process did earlier', () => {
  const events = [sent('a', 110, 'x'), sent('b', 111, 'y'), term('b', 120, 2, 'x')];
  expect(boxes(events)).toEqual(['up 1, up 1', 'up 1, up 1', 'up 1, up 1', 'up 1, up 2']);
});

it('shows a change without a cause at the next entry, and none from after the action', () => {
  const events = [sent('a', 110, 'x'), term('b', 115, 2), sent('a', 120, 'y'), term('b', 201, 3)];
  expect(boxes(events)).toEqual(['up 1, up 1', 'up 1, up 1', 'up 1, up 2', 'up 1, up 2']);
});

it.each([
  ['kill', 130, 'down 1'],
  ['pause', 130, 'paused 1'],
  ['kill', undefined, 'up 1'],
])('shows "%s", confirmed at %s ms, as %s', (action, confirmedAtMs, expected) => {
  const interventions = [{ action, target: 'a', requestedAtMs: 110, confirmedAtMs }];
  expect(boxes([sent('a', 120, 'last')], interventions).slice(1, 3)).toEqual([
    'up 1, up 1',
    `${expected}, up 1`,
  ]);
});

it('knows nothing of a process during a gap, or after a restart until it has noted its state', () => {
  const gap = [liveness('b', 105, 'unknown')];
  const restart = [liveness('b', 104, 'down'), liveness('b', 105, 'up')];

  expect(boxes([...gap, sent('a', 110, 'x')])[1]).toBe('up 1, unknown ?');
  expect(boxes([...restart, sent('a', 110, 'x')])[1]).toBe('up 1, up ?');
});

it('has an entry for a fault and for its end, and cuts the link between them', () => {
  const cut = { kind: 'network', peer: ':8001', drop: true };
  const faults = [
    state('a', 3, 'faults', []),
    state('a', 110, 'faults', [cut]),
    state('a', 120, 'faults', []),
  ];
  const { entries, moments } = replay(faults);

  expect(entries.map(({ sentence, moment }) => [sentence, moments[moment].picture.links[0].fault])).toEqual(
    [
      ['a is cut off from b.', 'cut'],
      ['a has no fault any more.', undefined],
    ],
  );
});

it('shows nothing of the present in the past of an experiment that cannot recall it', () => {
  const box = { name: 'a', badge: 'leader', facts: { term: 9 }, marks: { term: [0] } };
  const present = {
    rows: [[box]],
    links: [{ from: 'a', to: 'b', fault: 'cut' }],
    caption: 'C',
    lists: { L: ['now'] },
  };

  expect(withUnknownFacts(present)).toEqual({
    rows: [[{ name: 'a', facts: { term: 'unknown' } }]],
    links: [{ from: 'a', to: 'b' }],
    caption: 'C',
  });
});
