import assert from 'node:assert/strict';
import { expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import { StateInspection } from './state-inspection.ts';
import { deserializeState } from './state-serializer.ts';
import { decodeState, encodeState } from './state-snapshot.ts';

const encoded = (state) => encodeState(state, new StateInspection(state, 'v8'));
const restored = (state) => decodeState(encoded(state));

it('keeps the buffer of a typed array, and the views that share it', () => {
  const buffer = new ArrayBuffer(16);
  const own = new Float64Array([1.5]);
  const state = restored({
    words: new Uint32Array(buffer, 4, 2),
    view: new DataView(buffer),
    own,
    same: own,
  });

  state.words[0] = 7;
  expect(state.view.getUint32(4, true)).toBe(7);
  expect(state.words).toHaveLength(2);
  expect(new Float64Array(state.own.buffer)).toEqual(own);
  expect(state.same).toBe(state.own);
});

it('stores a small Buffer without its neighbours in the pool', () => {
  const kept = Buffer.from('kept');
  const neighbour = Buffer.from('unrelated');
  expect(encoded({ kept }).includes(neighbour)).toBe(false);
  expect(restored({ kept })).toStrictEqual({ kept });
});

it.each([
  ['a dictionary', Object.groupBy(['a'], () => '__proto__'), 1],
  ['a long list', Array.from({ length: 500 }).reduce((next) => Object.freeze({ next }), null), 2],
])('%s does not cause the rest of the state to be taken apart', (_what, special, partCount) => {
  const state = { accounts: Array.from({ length: 100 }, (_, id) => ({ id, tags: ['a'] })), special };
  expect(deserializeState(encoded(state)).parts).toHaveLength(partCount);
  assert.deepEqual(restored(state), state);
});

it.each([1, 2, 3, 4, 5])('keeps the shape of a deep random graph, from seed %i', (seed) => {
  const prng = new Prng(seed);
  const makers = [() => ({}), () => Object.create(null), () => [], () => new Map(), () => new Set()];
  const nodes = Array.from({ length: 10_000 }, () => makers[prng.below(makers.length)]());
  const link = (from, to, name) => {
    if (from instanceof Map) from.set(to, to);
    else if (from instanceof Set) from.add(to);
    else if (Array.isArray(from)) from.push(to);
    else from[name] = to;
  };
  for (const [at, node] of nodes.entries()) {
    if (prng.chance(0.1)) link(node, nodes[prng.below(seed % 2 === 0 ? nodes.length : at + 1)], 'other');
    link(node, nodes[at + 1] ?? 'end', 'next');
  }

  const before = shapeOf(nodes[0]);
  assert.deepEqual(shapeOf(restored(nodes[0])), before);
  assert.deepEqual(shapeOf(nodes[0]), before);
});

/** Lists the objects that `root` reaches, each with its class and the numbers of those in it. */
function shapeOf(root) {
  const numbers = new Map([[root, 0]]);
  const numberOf = (value) =>
    typeof value === 'object' ? numbers.getOrInsert(value, numbers.size) : value;
  return Array.from(numbers.keys(), (node) => {
    const entries = node instanceof Map || node instanceof Set ? [...node.entries()] : Object.entries(node);
    return `${node.constructor?.name} ${entries.flat().map(numberOf)}`;
  });
}

it('says that a later Node wrote a snapshot in a later format of V8', () => {
  const bytes = encoded({});
  bytes[1] += 1;
  expect(() => decodeState(bytes)).toThrow('A later major version of Node wrote the snapshot');
});

it('keeps one small object that every level of a deep list holds', () => {
  const shared = { owner: { tags: ['a'] } };
  const list = Array.from({ length: 1_000 }).reduce((next) => ({ shared, next }), 'end');
  const state = { early: { shared }, list };
  assert.deepEqual(shapeOf(restored(state)), shapeOf(state));
});

it.each(['freeze', 'seal', 'preventExtensions'])('keeps what Object.%s has locked', (lock) => {
  const locksOf = (object) => [
    Object.isFrozen(object),
    Object.isSealed(object),
    Object.isExtensible(object),
  ];
  const objectsOf = ({ list, ...others }) => {
    const objects = Object.values(others);
    for (let node = list; node !== null; node = node.next) objects.push(node);
    return objects;
  };
  const state = {
    open: { total: 1 },
    closed: Object[lock]({ total: 1 }),
    rows: Object[lock]([1]),
    groups: Object[lock](Object.groupBy(['a'], String)),
    list: Array.from({ length: 500 }).reduce((next) => Object[lock]({ next }), null),
  };

  const copy = restored(state);
  assert.deepEqual(copy, state);
  expect(objectsOf(copy).map(locksOf)).toEqual(objectsOf(state).map(locksOf));
});
