import { expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

function restartWithIds(cluster, ids, log = {}) {
  const members = cluster.members.map(({ address }, index) => ({ id: ids[index], address }));
  for (const [index, name] of cluster.names.entries()) {
    cluster.restartWith(name, { ...log, id: ids[index], members, folder: `/data/replica-${ids[index]}` });
  }
  cluster.simulation.runFor(10_000);
}

it.each([
  ['records', [2, 3, 1], {}],
  ['a snapshot', [4, 5, 6], { buffers: { journalBytesMin: 1 } }],
])('replicas with other ids begin no log beside %s, and name the folder', (_what, ids, log) => {
  const cluster = new RaftTestCluster(3);
  restartWithIds(cluster, [1, 2, 3], log);
  cluster.propose('n3', 'a');
  cluster.simulation.runFor(1_000);

  restartWithIds(cluster, ids);
  expect(cluster.log('n1').status()).toMatchObject({
    isReady: false,
    last: 0,
    problem: expect.stringContaining('/data/replica-1'),
  });

  restartWithIds(cluster, [1, 2, 3]);
  expect(cluster.texts(cluster.leader())).toEqual(['a']);
});

it('replicas with other ids notice a log whose replicas were restarted before its first election', () => {
  const cluster = new RaftTestCluster(3);
  for (const { id } of cluster.members) cluster.restartWith(`n${id}`, { folder: `/data/replica-${id}` });
  // By now the replicas have stored their ids, but no vote.
  cluster.simulation.runFor(100);
  expect(cluster.log('n1').status().term).toBe(0);
  restartWithIds(cluster, [1, 2, 3]);
  cluster.propose('n3', 'a');

  restartWithIds(cluster, [4, 5, 6]);
  expect(cluster.log('n1').status()).toMatchObject({
    isReady: false,
    problem: expect.stringContaining('/data/replica-1'),
  });
});

it('a blank replica beside a log joins the log that its peers have', () => {
  const cluster = new RaftTestCluster(3);
  restartWithIds(cluster, [1, 2, 3]);
  cluster.propose('n3', 'a');

  cluster.change('n3', { kind: 'remove', id: 1 });
  const members = [{ id: 4, address: 'n1:8111' }, ...cluster.members.slice(1)];
  cluster.restartWith('n1', { id: 4, members, folder: '/data/replica-4' });
  for (const id of [2, 3]) cluster.restartWith(`n${id}`, { members, folder: `/data/replica-${id}` });
  cluster.change(cluster.leader(), { kind: 'add', ...members[0] });
  expect(cluster.texts('n1')).toEqual(['a']);
});
