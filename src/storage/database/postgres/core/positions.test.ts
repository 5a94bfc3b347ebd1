import { expect, it } from 'vitest';
import { WalPositionHistory } from './positions.ts';

const at = (requestedAtMs: number, lsn: bigint, timeline = '1/1') => ({ timeline, lsn, requestedAtMs });

it('a stale read needs the first position that was requested within its bound', () => {
  const history = new WalPositionHistory(3);
  for (const position of [at(0, 5n), at(100, 10n), at(200, 20n), at(300, 30n)]) history.add(position);
  const required = [0, 100, 101, 300, 301].map((sinceMs) => history.requiredFor(sinceMs)?.lsn);
  expect(required).toEqual([10n, 10n, 20n, 30n, undefined]);
  expect(history.lagOf(at(350, 10n))).toEqual({ lagMs: 150, lagBytes: 20 });
  expect(history.lagOf(at(250, 20n))).toEqual({ lagMs: 0, lagBytes: 0 });
});

it('positions are discarded when the timeline changes', () => {
  const history = new WalPositionHistory(3);
  history.add(at(100, 50n));
  history.add(at(200, 40n, '1/2'));
  expect(history.requiredFor(0)).toEqual(at(200, 40n, '1/2'));
  expect(history.lagOf(at(300, 50n))).toBeUndefined();
});
