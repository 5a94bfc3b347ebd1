import { describe, expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

const oneEntryAtATime = { batchBytesMax: 1, messagesInFlightMax: 1 };
const padding = 'x'.repeat(1_000);

function wipe(cluster, name, options = {}) {
  cluster.crash(name);
  cluster.host(name).replaceDisk(undefined);
  cluster.restartWith(name, options);
}

function isReady(cluster, name) {
  return cluster.problem(name) === undefined && cluster.log(name).status().isReady;
}

function add(cluster, id) {
  const change = { kind: 'add', id, address: `n${id}:8111` };
  expect(cluster.change(cluster.leader(), change)).toEqual({ kind: 'changed' });
}

/** n1 has stored ten entries alone, and n2 and n3 were added. Every list names all three. */
function grownFromOne(buffers) {
  const cluster = RaftTestCluster.ready(1, { log: { buffers } });
  for (let count = 0; count < 10; count++) cluster.propose('n1', padding);
  cluster.simulation.runFor(1_000);

  for (const name of ['n2', 'n3']) cluster.names.push(name);
  cluster.restartWith('n1', { members: cluster.members });
  cluster.leader();
  for (const id of [2, 3]) cluster.boot(`n${id}`);
  for (const id of [2, 3]) add(cluster, id);
  cluster.until(() => cluster.isLeading('n3'), 'n3 leads');
  cluster.propose('n3', 'last');
  return cluster;
}

/** Restarts n1 with this list, cut off from the others. It must stay out until it reaches them. */
function expectToStayOut(cluster, members) {
  const cut = cluster.simulation.partition(['n1'], ['n2', 'n3']);
  cluster.restartWith('n1', { members });
  expect(cluster.simulation.runUntil(() => cluster.isLeading('n1'), 20_000)).toBe(false);
  expect(cluster.log('n1').status()).toMatchObject({
    members: [{ id: 1 }],
    isReady: false,
    problem: expect.stringMatching(/waits for replica 2 .* replica 3/),
  });

  cut.mend();
  cluster.until(() => isReady(cluster, 'n1') && cluster.texts('n1').includes('last'), 'n1 has its copy');
}

describe('a replica whose log shows it as the only member', () => {
  it.each([
    ['early entries', oneEntryAtATime],
    ['an old snapshot', { ...oneEntryAtATime, journalBytesMin: 5_000 }],
  ])('stays out after a restart if it has copied only %s, whatever its list says', (_what, buffers) => {
    const cluster = grownFromOne(buffers);
    wipe(cluster, 'n1', { members: cluster.members });
    cluster.problem('n1');
    cluster.until(() => cluster.texts('n1').length > 2, 'the copy has begun');
    if ('journalBytesMin' in buffers) {
      const snapshots = cluster.eventsOf('n1', 'snapshot').length;
      cluster.until(() => cluster.eventsOf('n1', 'snapshot').length > snapshots, 'the snapshot is saved');
    }

    expectToStayOut(cluster, cluster.members.slice(0, 1));
  });

  it('stays out if damage has cut the later members off its journal', () => {
    const cluster = grownFromOne({});
    let isDamaged = false;
    cluster
      .host('n1')
      .disk.open('/data/log/0000000000000001.segment', { create: false }, ({ value }) =>
        value.write(5_000, Buffer.alloc(8), () => value.sync(() => (isDamaged = true))),
      );
    cluster.until(() => isDamaged, 'the journal is damaged');

    expectToStayOut(cluster, cluster.members);
  });
});

it('an empty replica waits for a learner that its only peer does not know to be a voter', () => {
  const cluster = RaftTestCluster.ready(2);
  cluster.boot('n3');
  cluster.simulation.runFor(1_000);
  cluster.log('n2').changeMembers({ kind: 'add', id: 3, address: 'n3:8111' }, () => {});
  cluster.until(() => cluster.log('n2').status().applied === 2, 'n3 is a learner');
  cluster.simulation.partition(['n1'], ['n2', 'n3']);
  cluster.until(() => cluster.log('n2').status().applied === 3, 'n3 is a voter');
  expect(cluster.propose('n2', 'a')).toMatchObject({ kind: 'applied' });

  cluster.simulation.heal();
  const cut = cluster.simulation.partition(['n3'], ['n1', 'n2']);
  wipe(cluster, 'n2');
  cluster.simulation.runFor(20_000);
  expect(cluster.log('n2').status().problem).toContain('waits for replica 3');

  cut.mend();
  cluster.until(
    () => cluster.texts('n1').includes('a') && cluster.texts('n2').includes('a'),
    'all have it',
  );
});

it.each([
  ['recovers if the other of two voters is intact', 3, ['n2'], true],
  ['waits if most voters have lost their data', 4, ['n2', 'n3'], false],
])('an empty replica whose list names a removed one %s', (_what, size, wiped, goesOn) => {
  const cluster = RaftTestCluster.ready(size);
  cluster.propose(`n${size}`, 'a');
  cluster.crash('n1');
  cluster.change(`n${size}`, { kind: 'remove', id: 1 });

  for (const name of wiped) wipe(cluster, name);
  cluster.simulation.runFor(10_000);
  expect(isReady(cluster, 'n2')).toBe(goesOn);
  if (goesOn) return;

  expect(cluster.log('n2').status().problem).toContain('restart this one without it in the list');
  for (const name of wiped) cluster.restartWith(name, { members: cluster.members.slice(1) });
  cluster.until(() => cluster.texts('n2').includes('a'), 'n2 has its copy');
});

describe('readiness', () => {
  it('a rollout that waits for it can replace every disk', () => {
    const cluster = RaftTestCluster.ready(3, { log: { buffers: oneEntryAtATime } });
    for (let count = 0; count < 50; count++) cluster.propose('n3', `${count}`);

    for (const name of cluster.names) {
      wipe(cluster, name);
      cluster.until(() => isReady(cluster, name), `${name} is ready`);
    }
    expect(cluster.texts(cluster.leader())).toHaveLength(50);
  });

  it.each([20, 600])('a replacement with flushes of %i ms finishes under steady writes', (delayMs) => {
    const cluster = RaftTestCluster.ready(3);
    cluster.keepProposing(5);
    cluster.simulation.runFor(1_000);

    wipe(cluster, 'n1');
    cluster.host('n1').faults.inject({ kind: 'disk', delayMs });
    cluster.until(() => isReady(cluster, 'n1'), 'n1 is ready', 60_000);
    expect(cluster.log('n1').replica.state.isAllDurable).toBe(false);

    // It no longer waits for every voter, even if the power fails at this moment.
    cluster.crash('n3');
    cluster.restartWith('n1', {});
    expect(cluster.eventsOf('n1', 'doubt')).toHaveLength(1);
    expect(cluster.propose(cluster.leader(), 'a')).toMatchObject({ kind: 'applied' });
  });

  it('a replica of a new log names the missing one, and says to start all before waiting', () => {
    const cluster = new RaftTestCluster(0);
    cluster.names.push('n1', 'n2', 'n3', 'n4', 'n5');
    for (const name of ['n1', 'n2', 'n3']) cluster.boot(name);

    cluster.boot('n4');
    cluster.simulation.runFor(10_000);
    expect(cluster.log('n4').status()).toMatchObject({
      isReady: false,
      problem: expect.stringMatching(/waits for replica 5 .* start all replicas, and only then wait/),
    });

    cluster.boot('n5');
    cluster.until(() => cluster.names.every((name) => isReady(cluster, name)), 'all are ready');
  });

  it('an intact replica is ready while a peer is down', () => {
    const cluster = RaftTestCluster.ready(3);
    cluster.simulation.runFor(1_000);
    cluster.crash('n2');
    cluster.restart('n1');
    expect(isReady(cluster, 'n1')).toBe(true);
    expect(cluster.propose(cluster.leader(), 'a')).toMatchObject({ kind: 'applied' });
  });
});
