import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { ManuallySteppedRaftNetwork } from '../../testing/core-network.ts';

/** Returns a network in which r1 leads, and all other replicas are up and have just connected. */
function led(size = 3): ManuallySteppedRaftNetwork {
  const network = ManuallySteppedRaftNetwork.ready(
    Array.from({ length: size }, (_, index) => `r${index + 1}`),
  );
  network.elect('r1');
  network.settle();
  return network;
}

function isInProgress(network: ManuallySteppedRaftNetwork): boolean {
  return network.reports.some(({ type }) => type === 'handover');
}

/** Runs until a leadership transfer has begun and its messages are in flight. */
function untilBegun(network: ManuallySteppedRaftNetwork): void {
  for (let wakes = 0; wakes < 200 && !isInProgress(network); wakes++) {
    network.settle();
    network.wake('r1');
  }
  expect(isInProgress(network)).toBe(true);
}

describe('leadership', () => {
  it('leadership moves once, to the highest id, after that replica has kept up for long enough', () => {
    const network = led();
    network.pass(limits.steadyMs - 100);
    expect(isInProgress(network)).toBe(false);
    network.pass(1_500);
    expect(network.replica('r3').role).toBe('leader');
    network.pass(30_000);
    expect(network.reports.filter(({ type }) => type === 'handover')).toEqual([
      { type: 'handover', to: 3, at: 'r1' },
    ]);
  });

  it('leadership moves to the second-highest id when the highest is down', () => {
    const network = led();
    network.crash('r3');
    network.pass(limits.steadyMs + limits.preferenceEveryMs);
    expect(network.replica('r2').role).toBe('leader');
  });

  it("leadership moves to a lower id when the leader's disk is full", () => {
    const network = ManuallySteppedRaftNetwork.ready(['r1', 'r2', 'r3']);
    network.elect('r3');
    network.pass(limits.steadyMs);
    network.do('r3', { type: 'disk', refusing: 'full' });
    network.propose('r3', 'x');
    expect(network.answers.get('x')).toEqual({ kind: 'refused', why: 'full' });
    network.pass(2_000);
    expect(network.replica('r2').role).toBe('leader');
  });

  it("leadership moves to a third replica when the chosen successor's disk is also full", () => {
    const network = led(5);
    network.pass(1_000);
    for (const address of ['r1', 'r5']) network.do(address, { type: 'disk', refusing: 'full' });
    network.pass(60_000);
    expect(['r2', 'r3', 'r4'].map((address) => network.replica(address).role)).toContain('leader');
  });
});

describe('a proposal during a leadership transfer', () => {
  it('a proposal during a transfer waits, then fails with not-leader without being appended', () => {
    const network = led();
    untilBegun(network);
    network.propose('r1', 'x');
    expect(network.answers.has('x')).toBe(false);
    network.settle();
    expect(network.answers.get('x')).toMatchObject({ kind: 'not-leader' });
    expect(network.replica('r3').role).toBe('leader');
    expect(network.replica('r3').state.log.lastIndex).toBe(2);
  });

  it('a waiting proposal is applied when the transfer fails, without needing a later proposal', () => {
    const network = led();
    untilBegun(network);
    network.propose('r1', 'x');
    network.crash('r3');
    network.pass(limits.electionMs + 200);
    expect(network.replica('r1').role).toBe('leader');
    expect(network.answers.get('x')).toMatchObject({ kind: 'applied' });
  });

  it('a waiting proposal stays out of the log if the leader has removed itself meanwhile', () => {
    const network = led(4);
    untilBegun(network);
    network.propose('r1', 'x');
    network.crash('r4');
    network.pass(limits.electionMs - 100);

    network.change('r1', { kind: 'remove', id: 1 });
    network.nowMs += 100;
    network.wake('r1');

    const { role, state } = network.replica('r1');
    const { log, membership } = state;
    expect(role).toBe('leader');
    expect(log.lastIndex).toBe(membership.index);
    expect(network.answers.get('x')).toMatchObject({ kind: 'not-leader' });
  });

  it('a waiting proposal is refused as busy beyond the byte limit of waiting proposals', () => {
    const network = led();
    untilBegun(network);
    const propose = (bytes: number, requester: string): void => {
      const proposal = { requester, command: new Uint8Array(bytes), request: '' };
      network.do('r1', { type: 'propose', proposal });
    };
    const large = limits.proposalBytesMax / limits.commandBytesMax;
    for (let at = 0; at < large; at++) propose(limits.commandBytesMax, `large ${at}`);
    propose(limits.commandBytesMax, 'one more');
    expect(network.answers.get('one more')).toEqual({ kind: 'refused', why: 'busy' });
  });
});
