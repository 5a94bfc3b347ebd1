import { expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

/** n3 leads and keeps running. Its replacement has started on n9, and no other list names it yet. */
function beginMove() {
  const cluster = RaftTestCluster.ready(3);
  cluster.propose('n3', 'a');
  const members = cluster.members.with(2, { id: 3, address: 'n9:8111' });
  cluster.boot('n9', { id: 3, members });
  cluster.simulation.runFor(10_000);
  return { cluster, members };
}

it('a moved replica stays out until every voter names it, and says so', () => {
  const { cluster, members } = beginMove();
  cluster.restartWith('n1', { members });
  cluster.simulation.runFor(10_000);

  expect(cluster.log('n9').status()).toMatchObject({
    last: 0,
    isReady: false,
    problem: expect.stringMatching(/waits for replica 2.*new address/),
  });
  expect(cluster.log('n1').status().problem).toContain('ignores replica 3 at n3:8111');
  expect(cluster.propose('n3', 'b')).toMatchObject({ kind: 'applied' });
});

it('the old machine of a moved replica commits nothing once the lists have dropped it', () => {
  const { cluster, members } = beginMove();
  for (const name of ['n1', 'n2']) cluster.restartWith(name, { members });
  cluster.until(() => cluster.isLeading('n9'), 'the replacement leads');
  cluster.simulation.partition(['n9'], ['n1', 'n2']);
  cluster.restart('n3');

  expect(cluster.simulation.runUntil(() => cluster.isLeading('n3'), 10_000)).toBe(false);
  expect(cluster.propose('n2', 'b')).toMatchObject({ kind: 'applied' });
  expect(cluster.texts('n2')).toEqual(['a', 'b']);
});

it('two moved replicas begin no second log beside a peer that does not name them yet', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.propose('n3', 'a');
  const members = cluster.members
    .with(0, { id: 1, address: 'n8:8111' })
    .with(1, { id: 2, address: 'n9:8111' });
  for (const name of ['n1', 'n2']) cluster.crash(name);
  cluster.boot('n8', { id: 1, members });
  cluster.boot('n9', { id: 2, members });
  cluster.simulation.runFor(20_000);
  expect(cluster.log('n9').status()).toMatchObject({ hasLeader: false, isReady: false });

  cluster.restartWith('n3', { members });
  cluster.until(
    () => cluster.texts('n8').includes('a') && cluster.texts('n9').includes('a'),
    'both have it',
  );
});
