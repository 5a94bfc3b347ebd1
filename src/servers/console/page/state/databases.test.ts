import { expect, it } from 'vitest';
import type { InstanceRow } from '../../wire.ts';
import { databaseServersOf } from './databases.ts';

const row = (instance: string, protocol: Record<string, number>) => ({ instance, protocol }) as InstanceRow;

it('merges database metrics of instances that disagree or have restarted', () => {
  const now = [
    row('a-1', { 'db.role h:1 replica': 1, 'db.reads h:1': 30, 'db.replica_lag_seconds h:1': 0.5 }),
    row('a-2', { 'db.role h:1 down': 1, 'db.reads h:1': 4 }),
  ];
  const earlier = { 'a-1': row('a-1', { 'db.reads h:1': 20 }), 'a-2': row('a-2', { 'db.reads h:1': 90 }) };
  expect(databaseServersOf(now, earlier)).toEqual([
    { name: 'h:1', roles: ['replica', 'down'], lagMs: 500, lagBytes: undefined, reads: 14 },
  ]);
});
