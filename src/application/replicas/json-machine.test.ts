import { expect, it } from 'vitest';
import { HoldfastError } from '../../foundation/std/index.ts';
import { JsonStateMachine } from './json-machine.ts';
import { limits } from './limits.ts';

function afterSnapshot(initial, apply = () => {}, isUpgraded = true) {
  const result = { warnings: [], errors: [] };
  const query = (state) => {
    result.state = state;
  };
  const reports = { warn: (text) => result.warnings.push(text), error: (text) => result.errors.push(text) };
  const machine = new JsonStateMachine({ initial, apply, query }, reports);
  machine.apply(Buffer.from('[0]'));
  machine.snapshot(isUpgraded);

  const next = machine.snapshot(isUpgraded);
  const chunks = [];
  for (let chunk = next(); chunk !== undefined; chunk = next()) chunks.push(chunk);
  machine.restore(chunks);
  machine.query();
  return { ...result, text: Buffer.concat(chunks).toString() };
}

class Account {
  balance = 5;
}

const lookalike = { $type: 'Set', value: [1] };

it.each([
  [{ seats: new Set([3, 1]), owners: new Map([[{ row: 1 }, new Set(['ada'])]]) }],
  [new Map([[1, 2n ** 70n]])],
  [{ empty: new Set(), lookalike, other: { $type: new Map() } }],
])('a snapshot keeps Sets and Maps: %o', (initial) => {
  for (const isUpgraded of [false, true])
    expect(afterSnapshot(initial, undefined, isUpgraded).state).toEqual(initial);
});

it('a snapshot is JSON while a member may run 0.10.0', () => {
  expect(afterSnapshot([new Set([1])], undefined, false).text).toBe('\n[{"$type":"Set","value":[1]}]');
});

it.each([new Date(0), NaN, -0, undefined, Buffer.from('a'), new Uint8Array(1), /a/g])(
  'a snapshot keeps %o',
  (value) => {
    const { state, errors } = afterSnapshot({ list: [] }, ({ list }) => list.push(value));
    expect([state, errors]).toStrictEqual([{ list: [value] }, []]);
  },
);

it.each([
  [1, true],
  [1, false],
  [20_000, true],
])('a snapshot keeps a ring of %i objects, and one that is held twice', (length, isUpgraded) => {
  const link = (state) => {
    state.first = state.last = { at: new Date(0) };
    for (let count = 1; count < length; count++) state.first = { next: state.first };
    state.last.next = state.first;
  };
  const { first, last } = afterSnapshot({}, link, isUpgraded).state;
  expect(last.next === first).toBe(true);
  expect(last.at).toEqual(new Date(0));
});

it('a snapshot gives no prototype to an object that has none', () => {
  const { state } = afterSnapshot({}, (each) => Object.assign(each, { names: Object.create(null) }));
  expect('constructor' in state.names).toBe(false);
});

it.each([
  ['Account', new Account(), { balance: 5 }],
  ['URL', new URL('http://localhost/'), 'http://localhost/'],
  ['function', () => {}, null],
])('%s is refused in `initial`, and stored as JSON would if `apply` adds it', (kind, value, stored) => {
  const named = `state.list.0 (${kind})`;
  expect(() => afterSnapshot({ list: [value] })).toThrow(named);

  const { state, errors } = afterSnapshot({ list: [], at: new Date(0) }, ({ list }) => list.push(value));
  expect(state).toStrictEqual({ list: [stored], at: new Date(0) });
  expect(errors).toEqual([expect.stringContaining(named)]);
});

it.each([
  ['keeps its details', { left: 0 }, { details: { left: 0 } }, 0],
  ['leaves out details that JSON cannot hold', { left: 0n }, {}, 1],
  ['leaves out details that are too large', 'x'.repeat(70_000), {}, 1],
])('a refused command %s', (_, publicDetails, expected, warningCount) => {
  const warnings = [];
  const apply = () => {
    throw new HoldfastError('aborted', 'Sold out.', { publicDetails });
  };
  const machine = new JsonStateMachine(
    { initial: {}, apply, query() {} },
    { warn: (text) => warnings.push(text) },
  );

  const { error } = JSON.parse(machine.apply(Buffer.from('[0]')).toString());
  expect(error).toEqual({ code: 'aborted', message: 'Sold out.', ...expected });
  expect(warnings).toHaveLength(warningCount);
});

it('warns once of a state that nears the largest size', () => {
  const { warnings } = afterSnapshot({}, (state) => {
    state.text = 'x'.repeat(limits.stateWarningBytes);
  });
  expect(warnings).toEqual([expect.stringContaining('has grown to 30 MB')]);
});
