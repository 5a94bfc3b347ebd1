import { describe, expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

function replaceDisks(cluster, names, images = {}) {
  for (const name of names) cluster.crash(name);
  for (const name of names) {
    cluster.host(name).replaceDisk(images[name]);
    cluster.restart(name);
  }
}

/** n1 has the entry "old", and is cut off while the other two get empty disks. */
function wipedMajority(log) {
  const cluster = RaftTestCluster.ready(3, { log });
  cluster.propose('n3', 'old');
  cluster.simulation.runFor(1_000);

  const cut = cluster.simulation.partition(['n1'], ['n2', 'n3']);
  replaceDisks(cluster, ['n2', 'n3']);
  cluster.simulation.runFor(10_000);
  return { cluster, cut };
}

/** n2 and n3 begin a log under a list that lacks n1. */
function beginSecondLog(cluster) {
  for (const name of ['n2', 'n3']) cluster.restartWith(name, { members: cluster.members.slice(1) });
  cluster.simulation.runFor(5_000);
}

const listsOf = (cluster) => cluster.names.map((name) => cluster.texts(name).join());

describe.each([
  ['records', {}],
  ['snapshots', { buffers: { journalBytesMin: 1, trailingEntriesMax: 0 } }],
])('with journals of %s', (_kind, log) => {
  it('two logs refuse each other across restarts, until the operator chooses one', () => {
    const { cluster, cut } = wipedMajority(log);
    beginSecondLog(cluster);
    for (const text of ['a', 'b']) cluster.propose('n3', text);
    cut.mend();
    cluster.simulation.runFor(10_000);
    expect(listsOf(cluster)).toEqual(['old', 'a,b', 'a,b']);

    for (const name of cluster.names) cluster.restart(name);
    cluster.simulation.runFor(10_000);
    expect(cluster.log('n1').status()).toMatchObject({ term: 1, last: 2 });
    expect(cluster.log('n1').status().problem).toMatch(/different log than n[23].*Decide which/);
    expect(cluster.log('n3').status().problem).toMatch(/different log than n1.*Decide which/);

    for (const name of ['n2', 'n3']) cluster.restartWith(name, {});
    replaceDisks(cluster, ['n2', 'n3']);
    cluster.simulation.runFor(10_000);
    expect(listsOf(cluster)).toEqual(['old', 'old', 'old']);
    expect(cluster.log('n1').status().problem).toBeUndefined();
  });
});

it('a majority of empty disks starts no second log', () => {
  const { cluster, cut } = wipedMajority();
  expect(cluster.log('n3').status().problem).toContain('waits for replica 1');

  cut.mend();
  cluster.simulation.runFor(10_000);
  expect(listsOf(cluster)).toEqual(['old', 'old', 'old']);
});

it.each([
  ['while it runs', false],
  ['before a restart', true],
])(
  'a replica keeps its journal aside if the group loses an entry that it applied %s',
  (_when, restarts) => {
    const cluster = RaftTestCluster.ready(3);
    cluster.simulation.runFor(1_000);
    const images = { n2: cluster.host('n2').diskImage(), n3: cluster.host('n3').diskImage() };
    cluster.propose('n3', 'lost');
    cluster.simulation.runFor(1_000);

    const cut = cluster.simulation.partition(['n1'], ['n2', 'n3']);
    if (restarts) cluster.restart('n1');
    replaceDisks(cluster, ['n2', 'n3'], images);
    cluster.propose(cluster.leader(), 'new');
    cut.mend();
    cluster.until(() => !cluster.host('n1').up, 'n1 has stopped');

    const [{ message }] = cluster.eventsOf('n1', 'fatal');
    const [, aside] = /lacks entry 2.*kept in (\/data\/log\.diverged-\d+)/.exec(message);
    cluster.restart('n1');
    let listed = [];
    cluster.host('n1').disk.list(aside, (outcome) => {
      listed = outcome.value;
    });
    cluster.simulation.runFor(5_000);
    expect(listed).toContain('0000000000000001.segment');
    expect(listsOf(cluster)).toEqual(['new', 'new', 'new']);
  },
);
