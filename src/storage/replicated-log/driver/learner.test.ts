import { expect, it } from 'vitest';
import { RaftTestCluster } from '../testing/cluster.ts';

const addition = { kind: 'add', id: 4, address: 'n4:8111' };

function startNewcomer(cluster) {
  cluster.boot('n4');
  cluster.simulation.runFor(2_000);
}

it.each([50, 600])('a learner with flushes of %i ms is promoted under load', (delayMs) => {
  const cluster = RaftTestCluster.ready(3);
  cluster.keepProposing(10);
  startNewcomer(cluster);

  cluster.host('n4').faults.inject({ kind: 'disk', delayMs });
  expect(cluster.change('n3', addition)).toEqual({ kind: 'changed' });
});

it('a learner whose rounds stay long is neither promoted nor ready', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.keepProposing(50);
  startNewcomer(cluster);

  cluster.host('n4').faults.inject({ kind: 'disk', delayMs: 3_000 });
  cluster.log('n3').changeMembers(addition, () => {});
  cluster.simulation.runFor(20_000);
  expect(cluster.log('n3').status().members.at(-1)).toMatchObject({ id: 4, isVoter: false });
  expect(cluster.log('n4').status()).toMatchObject({
    isReady: false,
    problem: expect.stringContaining('not a voter'),
  });

  cluster.host('n4').faults.healAll();
  cluster.until(() => cluster.log('n4').status().isReady, 'n4 is ready');
});

it('a blank learner beside a dead voter is not ready, and is promoted once that voter is removed', () => {
  const cluster = RaftTestCluster.ready(3);
  cluster.propose('n3', 'a');
  cluster.crash('n1');
  startNewcomer(cluster);

  const results = [];
  cluster.log('n3').changeMembers(addition, (result) => results.push(result));
  cluster.simulation.runFor(10_000);
  expect(cluster.log('n4').status()).toMatchObject({ isMember: true, isReady: false, last: 0 });

  expect(cluster.change('n3', { kind: 'remove', id: 1 })).toEqual({ kind: 'changed' });
  cluster.until(() => cluster.log('n4').status().isReady && results.length > 0, 'n4 is ready');
  expect([results, cluster.texts('n4')]).toEqual([[{ kind: 'changed' }], ['a']]);
});

it.each([1, 2])('a learner keeps the log when every voter of %i loses its disk', (size) => {
  const cluster = RaftTestCluster.ready(size);
  const voters = [...cluster.names];
  const id = size + 1;
  const learner = `n${id}`;
  cluster.propose(`n${size}`, 'a');
  cluster.boot(learner);
  cluster.simulation.runFor(2_000);

  cluster.host(learner).faults.inject({ kind: 'disk', delayMs: 3_000 });
  cluster.log(`n${size}`).changeMembers({ kind: 'add', id, address: `${learner}:8111` }, () => {});
  cluster.until(() => cluster.texts(learner).includes('a'), 'the learner has the entry');
  for (const name of voters) cluster.crash(name);
  cluster.host(learner).faults.healAll();
  for (const name of voters) {
    cluster.host(name).replaceDisk(undefined);
    cluster.restartWith(name, { members: cluster.members });
  }

  cluster.propose(cluster.leader(), 'b');
  cluster.untilEqual();
  expect(cluster.texts('n1')).toEqual(['a', 'b']);
});
