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

const hang = { kind: 'disk', delayMs: 3_600_000 };

it('a leader whose disk hangs says so, hands over, and does not get the lead back', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.host('n3').faults.inject(hang);
  const load = cluster.keepProposing(20);

  cluster.until(() => cluster.isLeading('n2'), 'n2 leads', 12_000);
  expect(cluster.statuses.findLast(({ id }) => id === 3)).toMatchObject({
    isReady: false,
    canWrite: false,
    problem: expect.stringContaining('completed no write'),
  });

  load.applied = 0;
  cluster.simulation.runFor(20_000);
  expect(load.applied).toBeGreaterThan(990);
  expect(cluster.log('n2').status()).toMatchObject({ isLeading: true, term: 2 });
});

it('a follower whose flush is overdue is not offered the lead, although it lags by few entries', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.crash('n3');
  cluster.until(() => cluster.isLeading('n2'), 'n2 leads');
  cluster.restart('n3');
  cluster.propose('n2', 'a');
  cluster.untilEqual();
  cluster.simulation.runFor(500);

  cluster.host('n3').faults.inject(hang);
  cluster.propose('n2', 'b');
  cluster.simulation.runFor(12_000);
  const offers = cluster.eventsOf('n2', 'handover').length;
  cluster.simulation.runFor(30_000);
  expect(cluster.eventsOf('n2', 'handover')).toHaveLength(offers);
  expect(cluster.isLeading('n2')).toBe(true);
});

it('a replica is ready again when its overdue flush completes', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.host('n1').faults.inject({ kind: 'disk', delayMs: 15_000 });
  cluster.propose('n3', 'a');
  cluster.until(() => !cluster.log('n1').status().isReady, 'n1 is not ready');

  cluster.host('n1').faults.healAll();
  cluster.simulation.runFor(6_000);
  expect(cluster.statuses.findLast(({ id }) => id === 1)).toMatchObject({ isReady: true, canWrite: true });
});

it('a slow disk that is never idle is not overdue', () => {
  const cluster = slowCluster();
  const statusesAtStart = cluster.statuses.length;
  cluster.keepProposing(50);
  cluster.simulation.runFor(40_000);
  expect(cluster.statuses.slice(statusesAtStart).filter(({ isReady }) => !isReady)).toEqual([]);
  expect(cluster.log('n3').status()).toMatchObject({ isLeading: true, term: 1 });
});
