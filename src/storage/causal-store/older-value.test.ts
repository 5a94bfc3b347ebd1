import { expect, it } from 'vitest';
import { CausalStoreTestCluster } from './testing/cluster.ts';

it('a value that had lost shows after a delete, until the replica that has seen it lose is back', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  const { simulation } = cluster;
  const withoutWriter = simulation.partition(['r3'], ['r1']);
  cluster.put('r3', 'key', 'loser', '', 2);
  const betweenOutsiders = simulation.partition(['r3'], ['r2']);
  cluster.runFor(10);
  cluster.put('r1', 'key', 'winner');
  cluster.until(() => cluster.store('r2').version('key').value === '"winner"', 'r2 has both');
  cluster.delete('r2', 'key');
  cluster.until(() => cluster.tombstonesOf('r1') === 1, 'r1 has the delete');

  const withoutDeleter = simulation.partition(['r2'], ['r1']);
  for (const name of ['r2', 'r3']) cluster.changeView('r1', name, false);
  cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the tombstone is collected');

  withoutWriter.mend();
  cluster.changeView('r1', 'r3', true);
  cluster.runFor(15_000);
  expect(cluster.get('r1', 'key').value).toBe('"loser"');

  withoutDeleter.mend();
  betweenOutsiders.mend();
  cluster.changeView('r1', 'r2', true);
  cluster.runFor(30_000);
  for (const name of cluster.names) expect(cluster.get(name, 'key').kind).toBe('absent');
});
