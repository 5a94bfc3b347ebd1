import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { ActionRecording } from './recording.ts';
import { replayOf } from './replay.ts';

const processes = ['a-1', 'b-1', 'b-2', 'c-1'].map((instance, index) => ({
  instance,
  service: instance[0],
  port: 8000 + index,
}));
const description = { label: 'GET{route}', text: 'sends GET{route} to {to}' };
const request = (id, atMs, port = 8001) => [
  'a-1',
  { type: 'sent', id, atMs, to: `127.0.0.1:${port}`, description },
];
const received = (source, id, atMs) => [source, { type: 'received', id, atMs }];
const response = (id, atMs) => [
  'b-1',
  { type: 'sent', id: `${id}/response`, atMs, description: { label: '200', text: 'responds 200 to {to}' } },
];

const recall = () => ({ rows: [], links: [] });

/** The action lasts from 100 to 200 ms. */
function replay(events, { gaps = [], nowMs = 10_000, interventions = [], ...rest } = {}) {
  const recording = new ActionRecording(100);
  recording.end(200);
  recording.interventions.push(...interventions);
  for (const [source, event] of events) recording.add(source, event);
  return replayOf({ recording, boxes: ['You', 'a-1', 'b'], processes, gaps, nowMs, recall, ...rest });
}

const fates = (...args) => replay(...args).entries.map(({ fate }) => fate);

it('joins the reports of both ends, in whichever order they arrive', () => {
  const events = [
    request('x', 110),
    received('b-1', 'x', 111),
    ['b-1', { type: 'routed', id: 'x', route: '/toys/:name', atMs: 120 }],
    response('x', 120),
    received('a-1', 'x/response', 121),
  ];
  for (const order of [events, events.toReversed()]) {
    expect(replay(order).entries).toMatchObject([
      { atMs: 10, from: 'a-1', to: 'b', sentence: 'a-1 sends GET /toys/:name to b-1.', fate: 'received' },
      { atMs: 20, from: 'b', to: 'a-1', sentence: 'b-1 responds 200 to a-1.', fate: 'received' },
    ]);
  }
});

it('puts a response before what its receiver then did, although its sender reported it later', () => {
  const events = [
    request('x', 110),
    received('a-1', 'x/response', 120),
    request('y', 121),
    response('x', 125),
  ];
  expect(replay(events).entries.map(({ label }) => label)).toEqual(['GET', '200', 'GET']);
});

it.each([
  ['You', true, [true, true, false]],
  ['b-2', true, [true, false, false]],
  ['You', false, [false, false, false]],
])("folds only during a client's routine request (from %s, routine: %s)", (source, isRoutine, folded) => {
  const sent = { type: 'sent', id: 'x', atMs: 110, to: '127.0.0.1:8000' };
  const events = [
    [source, { ...sent, description: { ...description, isRoutine } }],
    request('during', 120),
    received(source, 'x/response', 130),
    request('after', 131),
  ];
  expect(replay(events).entries.map((entry) => entry.isRoutine)).toEqual(folded);
});

it.each([
  ['kill', 'a-1', 'a-1', 20],
  ['pause', 'a', 'You', 20],
  ['start', 'a-1', 'a-1', 10],
  ['kill', 'b-2', 'b', 10],
])('draws "%s %s" at %s, at %i ms', (action, target, from, atMs) => {
  const interventions = [{ action, target, requestedAtMs: 110, confirmedAtMs: 130 }];
  const { entries } = replay([request('last', 120), request('restarted', 150)], { interventions });

  const position = atMs === 20 ? 1 : 0;
  expect(entries[position]).toMatchObject({ sentence: `You ${action} ${target}.`, from, atMs });
});

it("folds the calls of traces that none of the action's clients has begun, with their responses", () => {
  const inTrace = (traceId, [source, event]) => [source, { ...event, traceId }];
  const events = [
    inTrace('sent', ['You', request('click', 110, 8000)[1]]),
    inTrace('own', received('a-1', 'click', 111)),
    inTrace('own', request('caused', 120)),
    inTrace('other', request('ping', 130)),
    response('ping', 140),
    inTrace('foreign', received('a-1', 'click of another page', 150)),
    inTrace('foreign', request('caused by that page', 160)),
  ];
  const { entries } = replay(events);
  expect(entries.map(({ isRoutine }) => isRoutine)).toEqual([false, false, true, true, true]);
});

it('hides the calls that the experiment names, with their responses', () => {
  const routed = ['b-1', { type: 'routed', id: 'x', route: '/mode', atMs: 120 }];
  const events = [request('x', 110), routed, response('x', 120), request('y', 130)];
  const { entries } = replay(events, { routineCalls: ['GET /mode'] });
  expect(entries.map(({ isRoutine }) => isRoutine)).toEqual([true, true, false]);
});

it("marks only the first entry with the step's words as its key row", () => {
  const events = [request('x', 110), response('x', 120), request('y', 130), response('y', 140)];
  const { entries } = replay(events, { keyRow: 'responds 200' });
  expect(entries.map(({ isKey }) => isKey === true)).toEqual([false, true, false, false]);
});

it('calls a message lost only if it has had time to arrive, and its receiver was recorded', () => {
  const gapOf = (instance, fromMs, toMs) => ({ gaps: [{ instance, fromMs, toMs }] });

  expect(fates([request('x', 150)], { nowMs: 300 })).toEqual(['in-flight']);
  expect(fates([request('x', 150)])).toEqual(['lost']);
  expect(fates([request('x', 150)], gapOf('b-2', 0, 500))).toEqual(['lost']);
  expect(fates([request('x', 150)], gapOf('b-1', 0, 140))).toEqual(['lost']);
  expect(fates([request('x', 150)], gapOf('b-1', 160, 170))).toEqual(['unknown']);
  expect(fates([request('x', 150), received('b-1', 'x', 9_000)])).toEqual(['received']);
});

it('says when a process was not recorded', () => {
  const gaps = [
    { instance: 'b-1', fromMs: 0, toMs: 50 },
    { instance: 'b-2', fromMs: 160, toMs: Number.POSITIVE_INFINITY },
  ];
  expect(replay([], { gaps }).gaps).toEqual(['b-2 was not recorded from 60 to 100 ms.']);
});

it('leaves out the messages of other actions, and counts those of processes that are not drawn', () => {
  const events = [
    request('early', 90),
    response('early', 110),
    request('late', 210),
    request('c', 150, 8003),
  ];
  expect(replay(events)).toMatchObject({ entries: [], outsideCount: 1 });
});

it('stops at its bound, says so, and then calls nothing lost', () => {
  const events = Array.from({ length: limits.replayEventsMax + 5 }, (_, index) => request(`${index}`, 150));
  const { entries, gaps } = replay(events);

  expect(entries).toHaveLength(limits.replayEventsMax);
  expect(new Set(entries.map(({ fate }) => fate))).toEqual(new Set(['unknown']));
  expect(gaps).toEqual(['The record was full after 50 ms.']);
});
