import { expect, it } from 'vitest';
import { checkCausal } from './check.ts';
import { CausalHistory } from './history.ts';
import { limits } from './limits.ts';

it('rejects a value or delete id that is written twice', () => {
  const history = new CausalHistory();
  history.session('a').put('x', 1).delete('x', 'gone');
  const twice = expect.objectContaining({ code: 'invalid_argument' });
  expect(() => history.session('b').put('y', 1)).toThrow(twice);
  expect(() => history.session('b').delete('x', 'gone')).toThrow(twice);
  expect(() => history.session('b').put('x', 'gone')).toThrow(twice);
});

it('distinguishes the number 1 from the string "1"', () => {
  const history = new CausalHistory();
  history.session('a').put('x', 1).put('x', '1');
  history.session('b').get('x', '1').get('x', 1);
  expect(checkCausal(history)).toMatchObject({ ok: false, violation: { kind: 'monotonic-reads' } });
});

it('distinguishes a session from a replica with the same name', () => {
  const history = new CausalHistory();
  history.session('a').put('x', 1);
  history.final('a').get('x', 1);
  history.session('a').put('x', 2);
  expect(checkCausal(history)).toMatchObject({ ok: false, violation: { kind: 'stale-final' } });
});

it('rejects sessions beyond sessionsMax', () => {
  const history = new CausalHistory();
  for (let session = 0; session < limits.sessionsMax; session++) history.session(`${session}`);
  expect(history.session('0')).toBe(history.session('0'));
  expect(() => history.session('one more')).toThrow(
    expect.objectContaining({ code: 'resource_exhausted' }),
  );
});

it('counts operations added through both session and add', () => {
  const history = new CausalHistory();
  history.session('a').put('x', 1).get('x', 1);
  history.add('b', { type: 'get', key: 'x', value: 1 });
  history.add('b', { type: 'delete', key: 'x', outcome: 'unknown' });
  history.add('b', { type: 'absent', key: 'x' });
  expect([history.operationCount, history.sessionCount]).toEqual([5, 2]);
  expect(checkCausal(history)).toEqual({ ok: true });
});
