import { describe, expect, it } from 'vitest';
import { ManuallySteppedRaftNetwork } from '../../testing/core-network.ts';

/** Returns a network of `size` voters that have committed x, and a learner that has just copied it. */
function withLearner(size) {
  const addresses = Array.from({ length: size + 1 }, (_, index) => `r${index + 1}`);
  const [leader, learner] = addresses.slice(-2);
  const network = ManuallySteppedRaftNetwork.ready(addresses.slice(0, size));
  network.elect(leader);
  network.propose(leader, 'x');
  network.start(learner);
  network.pass(300);

  network.change(leader, { kind: 'add', id: size + 1, address: learner });
  const hasAll = () =>
    network.replica(learner).state.log.lastIndex === network.replica(leader).state.log.lastIndex;
  while (!hasAll()) {
    for (const address of addresses) network.sync(address);
    network.deliver(network.parcels.shift());
  }
  network.sync(learner);
  return network;
}

/** Restarts all replicas on their disks, each with all others in its list. */
function restarted(network) {
  const next = new ManuallySteppedRaftNetwork(network.addresses);
  for (const address of next.addresses) {
    Object.assign(next.disk(address), network.disk(address));
    next.start(address);
  }
  return next;
}

function electionsAt(network, address) {
  return network.reports.filter(({ type, at }) => type === 'election' && at === address);
}

describe('a learner', () => {
  it.each([
    ['empty', (disk) => disk.wipe()],
    ['damaged', (disk) => disk.tear(3)],
  ])('hands its entries back to a sole voter whose disk is %s, and is promoted', (_, lose) => {
    const before = withLearner(1);
    before.crash('r1');
    lose(before.disk('r1'));

    const network = restarted(before);
    network.pass(10_000);

    expect(electionsAt(network, 'r2')).not.toEqual([]);
    for (const address of ['r1', 'r2']) {
      expect(network.texts(address)).toEqual(['x']);
      expect(network.replica(address).isReady).toBe(true);
    }
  });

  it('does not stand while a voter has its entries', () => {
    const network = withLearner(2);
    network.crash('r2');

    network.pass(10_000);

    expect(network.replica('r3').state.membership.isVoter(3)).toBe(false);
    expect(electionsAt(network, 'r3')).toEqual([]);
  });

  it('does not stand against intact voters, which would not ask it after the loss of a disk', () => {
    const before = withLearner(1);
    before.crash('r1');
    // A power cut can take an entry that the leader had already sent.
    before.disk('r1').tear(1);
    before.disk('r1').isDoubted = false;
    const network = restarted(before);
    network.settle();
    expect(network.replica('r2').state.log.lastIndex).toBeGreaterThan(
      network.replica('r1').state.log.lastIndex,
    );

    network.stand('r2');

    expect(electionsAt(network, 'r2')).toEqual([]);
  });

  it('needs only a majority of the votes', () => {
    const before = withLearner(3);
    for (const address of ['r1', 'r2', 'r3']) before.disk(address).wipe();
    const network = restarted(before);
    network.pass(500);
    network.cut('r4', 'r3');

    network.elect('r4');

    expect(network.replica('r4').role).toBe('leader');
  });

  it('takes no command while it leads, and leaves the commit to a voter', () => {
    const before = withLearner(1);
    before.crash('r1');
    before.disk('r1').wipe();
    const network = restarted(before);
    network.pass(500);
    network.elect('r2');
    expect(network.replica('r2').role).toBe('leader');

    network.propose('r2', 'y');
    network.settle();

    expect(network.answers.get('y')).toEqual({ kind: 'not-leader', leader: undefined });
    const { role, state, applied } = network.replica('r2');
    expect(role).toBe('follower');
    expect(network.replica('r1').state.log.last).toEqual(state.log.last);
    expect(applied.index).toBeLessThan(state.log.lastIndex);
  });

  it('does not stand while a voter is silent', () => {
    const network = withLearner(1);
    network.crash('r1');

    network.pass(10_000);

    expect(electionsAt(network, 'r2')).toEqual([]);
  });
});
