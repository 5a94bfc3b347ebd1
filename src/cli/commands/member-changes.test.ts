import { expect, it } from 'vitest';
import { additionOf, removalOf } from './member-changes.ts';

const members = [1, 2, 3].map((id) => ({ id, address: `n${id}:1`, isVoter: true }));
const healthy = { members, canWrite: true, hasLeader: true, logId: 'a' };
const replicaOf = (id) => ({ ...healthy, id, address: `n${id}:1` });
const first = replicaOf(1);
const second = replicaOf(2);
const leader = replicaOf(3);
const newcomer = replicaOf(4);

it('an addition is refused beside a dead voter', () => {
  expect(() => additionOf(4, leader, [second, leader, newcomer])).toThrow(/First remove .*: 1\./);
  expect(additionOf(4, leader, [first, second, leader, newcomer])).toMatchObject({ address: 'n4:1' });
});

it.each([
  ['cannot write', { canWrite: false }],
  ['does not say that it can write', { canWrite: undefined }],
  ['is cut off from the leader', { hasLeader: false }],
  ['has another log', { logId: 'b' }],
])('a removal does not count a voter that %s', (_what, fault) => {
  const replicas = [first, { ...second, ...fault }, leader];
  expect(() => removalOf(1, leader, replicas)).toThrow(/no majority .*: 2\./);
  expect(removalOf(2, leader, replicas)).toEqual({ kind: 'remove', id: 2 });
});
