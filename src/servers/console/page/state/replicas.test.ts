import { expect, it } from 'vitest';
import type { InstanceRow } from '../../wire.ts';
import {
  knownReplicaIncarnations,
  replicaGroupsOf,
  replicaMissingWriteCount,
  versionVectorOf,
} from './replicas.ts';

const replica = (instance: string, protocol: Readonly<Record<string, number>>): InstanceRow =>
  ({ service: 'kvs', instance, protocol }) as unknown as InstanceRow;

it('counts a write as missing only if another replica already had it earlier', () => {
  const earlier = [
    versionVectorOf(replica('kvs-1', { 'store.applied a:1 i1': 90, 'store.applied a:2 i2': 5 })),
  ];
  const now = versionVectorOf(replica('kvs-2', { 'store.applied a:1 i1': 88, 'store.applied a:2 i2': 7 }));
  expect([
    replicaMissingWriteCount(now, earlier, 'a:1 i1'),
    replicaMissingWriteCount(now, earlier, 'a:2 i2'),
  ]).toEqual([2, 0]);
  // An unresponsive replica's lag is unknown, and a new incarnation starts at zero.
  expect(replicaMissingWriteCount(versionVectorOf(undefined), earlier, 'a:1 i1')).toBe(0);
  expect(replicaMissingWriteCount(now, earlier, 'a:1 i3')).toBe(0);
});

it('keeps an unresponsive replica in its group', () => {
  const replicas = [replica('kvs-1', { 'store.keys': 1 }), replica('kvs-2', {})];
  expect(replicaGroupsOf(replicas, 'store')).toEqual([{ service: 'kvs', replicas }]);
  expect(replicaGroupsOf(replicas, 'log')).toEqual([]);
});

it('orders writer incarnations by replica, with former replicas first', () => {
  const told = { 'store.applied a:2 i1': 1, 'store.applied a:1 i2': 1, 'store.applied a:3 i0': 1 };
  const replicas = [1, 2].map((port) => ({ ...replica(`kvs-${port}`, told), port }));
  expect(knownReplicaIncarnations(replicas.map(versionVectorOf), replicas)).toEqual([
    'a:3 i0',
    'a:1 i2',
    'a:2 i1',
  ]);
});
