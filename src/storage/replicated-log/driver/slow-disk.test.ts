import { expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

function slowCluster() {
  const cluster = RaftTestCluster.ready(3);
  for (const name of cluster.names) cluster.host(name).faults.inject({ kind: 'disk', delayMs: 600 });
  return cluster;
}

it('flushes of 600 ms fail no write and depose no leader', () => {
  const cluster = slowCluster();
  for (let count = 0; count < 20; count++) expect(cluster.propose('n3', `${count}`).kind).toBe('applied');
  expect(cluster.log('n3').status().term).toBe(1);
});

it.each(['slow', 'fast'])('among slow disks, the transfer to a %s one takes one term', (disk) => {
  const cluster = slowCluster();
  const cut = cluster.simulation.partition(['n3'], ['n1', 'n2']);
  cluster.until(() => cluster.isLeading('n2'), 'n2 leads');
  const { term } = cluster.log('n2').status();

  if (disk === 'fast') cluster.host('n3').faults.healAll();
  cut.mend();
  cluster.simulation.runFor(30_000);
  expect(cluster.log('n3').status()).toMatchObject({ isLeading: true, term: term + 1 });
});
