import { describe, expect, it } from 'vitest';
import { decodeMessageInFlight, ManuallySteppedRaftNetwork } from '../../testing/core-network.ts';
import { formatRaftLogShorthand } from '../../testing/entries.ts';

function led(size = 3): ManuallySteppedRaftNetwork {
  const network = ManuallySteppedRaftNetwork.ready(
    Array.from({ length: size }, (_, index) => `r${index + 1}`),
  );
  network.elect(`r${size}`);
  network.settle();
  return network;
}

function idsAt(network: ManuallySteppedRaftNetwork, address: string): string {
  const { seats } = network.replica(address).state.membership;
  return seats.map(({ id, isVoter }) => `${id}${isVoter ? '' : ' learns'}`).join(', ');
}

function add(network: ManuallySteppedRaftNetwork, id: number): void {
  network.start(`r${id}`);
  network.settle();
  network.change(`r${id - 1}`, { kind: 'add', id, address: `r${id}` });
}

describe('a new member', () => {
  it('a new member joins as a learner and is promoted to voter in an idle cluster', () => {
    for (const size of [1, 2, 3]) {
      const network = led(size);
      add(network, size + 1);
      expect(idsAt(network, `r${size}`)).toMatch(`${size + 1} learns`);
      expect(network.answers.size).toBe(0);
      network.pass(300);
      expect(network.answers.get(`add r${size + 1}`)).toEqual({ kind: 'changed' });
      expect(idsAt(network, 'r1')).not.toMatch('learns');
    }
  });

  it('a new member is promoted by the next leader when the first one crashes', () => {
    const network = led();
    network.start('r4');
    network.settle();
    network.cut('r3', 'r4');
    network.change('r3', { kind: 'add', id: 4, address: 'r4' });
    network.settle();
    network.crash('r3');
    network.pass(2_000);
    expect([network.replica('r2').role, idsAt(network, 'r1')]).toEqual(['leader', '1, 2, 3, 4']);
    expect(network.answers.has('add r4')).toBe(false);
  });

  it('a new member is followed as leader by a replica that missed its addition', () => {
    const network = led();
    network.start('r4');
    network.settle();
    network.crash('r1');
    network.change('r3', { kind: 'add', id: 4, address: 'r4' });
    network.pass(10_000);
    expect(network.replica('r4').role).toBe('leader');
    network.propose('r4', 'x');
    network.start('r1');
    network.pass(1_000);
    expect([network.texts('r1'), idsAt(network, 'r1')]).toEqual([['x'], '1, 2, 3, 4']);
  });

  it('a new member can be removed when it never starts', () => {
    const network = led();
    network.change('r3', { kind: 'add', id: 4, address: 'r4' });
    network.pass(5_000);
    network.change('r3', { kind: 'remove', id: 4 });
    network.pass(1_000);
    expect(network.answers.get('remove r4')).toEqual({ kind: 'changed' });
    expect(idsAt(network, 'r3')).toBe('1, 2, 3');
  });
});

describe('a removed member', () => {
  it('a removed member no longer counts towards the quorum', () => {
    const network = led();
    network.crash('r1');
    network.change('r3', { kind: 'remove', id: 1 });
    network.pass(200);
    expect([network.answers.get('remove r1'), idsAt(network, 'r2')]).toEqual([{ kind: 'changed' }, '2, 3']);
  });

  it('a removed member does not disrupt the leader', () => {
    const network = led();
    network.change('r3', { kind: 'remove', id: 1 });
    network.pass(20_000);
    expect([network.replica('r3').role, network.replica('r3').state.term]).toEqual(['leader', 1]);
  });

  it('a removed leader keeps leading until its removal is committed, then steps down', () => {
    const network = led();
    network.change('r3', { kind: 'remove', id: 3 });
    expect(network.replica('r3').role).toBe('leader');
    network.settle();
    expect(network.answers.get('remove r3')).toEqual({ kind: 'changed' });
    expect(network.replica('r3').role).toBe('follower');
    network.pass(2_000);
    expect([network.replica('r2').role, network.replica('r3').role]).toEqual(['leader', 'follower']);
  });
});

describe('a membership change', () => {
  it('a membership change is refused while another is in progress', () => {
    const network = led();
    network.change('r3', { kind: 'remove', id: 1 });
    network.change('r3', { kind: 'remove', id: 2 });
    expect(network.answers.get('remove r2')).toMatchObject({ kind: 'refused' });
  });

  it('a membership change is refused until an entry of the current term is committed', () => {
    const network = led();
    network.crash('r3');
    network.elect('r2');
    network.change('r2', { kind: 'remove', id: 3 });
    expect(network.answers.get('remove r3')).toMatchObject({ kind: 'refused' });
  });

  it('a membership change is reverted when its uncommitted entry is truncated', () => {
    const network = led();
    network.isolate('r3');
    network.change('r3', { kind: 'remove', id: 1 });
    expect(idsAt(network, 'r3')).toBe('2, 3');
    network.elect('r2');
    network.settle();
    for (const other of ['r1', 'r2']) network.link('r3', other);
    network.pass(200);
    expect([idsAt(network, 'r3'), formatRaftLogShorthand(network.replica('r3').state.log)]).toEqual([
      '1, 2, 3',
      '1M 2',
    ]);
    expect(network.answers.get('remove r1')).toEqual({ kind: 'unknown' });
  });

  it.each([
    [{ kind: 'add', id: 3, address: 'r9' }, 'Member 3 at r3 is there already.'],
    [{ kind: 'add', id: 9, address: 'r2' }, 'Member 2 at r2 is there already.'],
    [{ kind: 'remove', id: 9 }, 'There is no member 9.'],
  ] as const)('the membership change %j is refused', (change, why) => {
    const network = led();
    network.change('r3', change);
    expect([...network.answers.values()]).toEqual([{ kind: 'refused', why }]);
  });

  it.each([0, -1, 1.5, Number.NaN, 2 ** 60])('refuses to add the invalid member id %d', (id) => {
    const network = led();
    network.change('r3', { kind: 'add', id, address: 'r9' });
    expect([...network.answers.values()]).toMatchObject([{ kind: 'refused' }]);
  });

  it('a membership change is refused when it would remove the last voter', () => {
    const network = led(1);
    network.change('r1', { kind: 'remove', id: 1 });
    expect([...network.answers.values()]).toMatchObject([{ why: 'The last voter cannot be removed.' }]);
  });
});

it('a leader that has removed itself does not win with a vote that a wiped voter has cast again', () => {
  const network = led(4);
  function settleExcept(isHeld) {
    for (;;) {
      for (const address of network.addresses) network.sync(address);
      const at = network.parcels.findIndex((parcel) => !isHeld(parcel));
      if (at < 0) return;
      network.deliver(network.parcels.splice(at, 1)[0]);
    }
  }
  function isSlowRequest(parcel) {
    const message = decodeMessageInFlight(parcel);
    const isRequest = message?.kind === 'request-vote' && !message.isPreVote;
    return isRequest && parcel.from === 'r4' && parcel.to !== 'r1';
  }

  // r4 restarts before it learns that its removal is committed, and only r1 gets its request for a vote.
  network.change('r4', { kind: 'remove', id: 4 });
  settleExcept(({ to }) => to === 'r4');
  network.crash('r4');
  network.start('r4');
  network.settle();
  network.stand('r4');
  settleExcept(isSlowRequest);
  const { term } = network.replica('r4').state;

  // r1 loses that vote, and elects r3 in the same term.
  network.crash('r1');
  network.disk('r1').wipe();
  network.start('r1');
  network.cut('r1', 'r4');
  settleExcept(isSlowRequest);
  network.cut('r3', 'r2');
  network.cut('r3', 'r4');
  network.stand('r3');
  settleExcept(isSlowRequest);

  // r2 now votes for r4.
  network.settle();
  expect(network.replica('r2').state.ballot).toEqual({ term, vote: 4 });
  const leaders = network.reports.filter((report) => report.type === 'leader' && report.term === term);
  expect(new Set(leaders.map(({ id }) => id))).toEqual(new Set([3]));
});

it('a removed leader that alone has its removal hands it to the voters, and does not stand again', () => {
  const network = led(4);
  network.crash('r1');
  network.change('r4', { kind: 'remove', id: 4 });
  network.sync('r4');
  network.crash('r4');
  network.start('r4');
  const reported = network.reports.length;

  network.pass(30_000);

  const leaders = network.reports
    .slice(reported)
    .filter(({ type, at, id }) => type === 'leader' && at === `r${id}`);
  expect(leaders.map(({ id }) => id)).toEqual([4, 3]);
  expect(idsAt(network, 'r3')).toBe('1, 2, 3');
  const { applied, state } = network.replica('r4');
  expect(applied.index).toBeLessThan(state.membership.index);
});
