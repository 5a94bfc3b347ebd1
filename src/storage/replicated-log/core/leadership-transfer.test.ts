import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { CoreNetwork } from '../testing/core-network.ts';

/** r1 leads; all others are up, and have just been linked. */
function led(size = 3): CoreNetwork {
  const network = CoreNetwork.ready(Array.from({ length: size }, (_, index) => `r${index + 1}`));
  network.elect('r1');
  network.settle();
  return network;
}

function isUnderWay(network: CoreNetwork): boolean {
  return network.reports.some(({ type }) => type === 'handover');
}

/** Until a handover has begun, and its messages are on their way. */
function untilBegun(network: CoreNetwork): void {
  for (let wakes = 0; wakes < 200 && !isUnderWay(network); wakes++) {
    network.settle();
    network.wake('r1');
  }
  expect(isUnderWay(network)).toBe(true);
}

describe('the lead', () => {
  it('goes to the highest id, which has kept up for long enough, and to nobody lower', () => {
    const network = led();
    network.pass(limits.steadyMs - 100);
    expect(isUnderWay(network)).toBe(false);
    network.pass(1_500);
    expect(network.replica('r3').role).toBe('leader');
    network.pass(30_000);
    expect(network.reports.filter(({ type }) => type === 'handover')).toEqual([
      { type: 'handover', to: 3, at: 'r1' },
    ]);
  });

  it('goes to the next one when the highest is away', () => {
    const network = led();
    network.crash('r3');
    network.pass(limits.steadyMs + limits.preferenceEveryMs);
    expect(network.replica('r2').role).toBe('leader');
  });

  it('goes away from a full disk, to whoever there is', () => {
    const network = CoreNetwork.ready(['r1', 'r2', 'r3']);
    network.elect('r3');
    network.pass(limits.steadyMs);
    network.do('r3', { type: 'disk', refusing: 'full' });
    network.propose('r3', 'x');
    expect(network.answers.get('x')).toEqual({ kind: 'refused', why: 'full' });
    network.pass(2_000);
    expect(network.replica('r2').role).toBe('leader');
  });

  it('goes on to another when the one that was asked has no room either', () => {
    const network = led(5);
    network.pass(1_000);
    for (const address of ['r1', 'r5']) network.do(address, { type: 'disk', refusing: 'full' });
    network.pass(60_000);
    expect(['r2', 'r3', 'r4'].map((address) => network.replica(address).role)).toContain('leader');
  });
});

describe('what is proposed during a handover', () => {
  it('waits, and has not happened when another leads', () => {
    const network = led();
    untilBegun(network);
    network.propose('r1', 'x');
    expect(network.answers.has('x')).toBe(false);
    network.settle();
    expect(network.answers.get('x')).toMatchObject({ kind: 'not-leader' });
    expect(network.replica('r3').role).toBe('leader');
    expect(network.replica('r3').state.log.lastIndex).toBe(2);
  });

  it('takes effect when the successor does not take it up, also if nothing more is proposed', () => {
    const network = led();
    untilBegun(network);
    network.propose('r1', 'x');
    network.crash('r3');
    network.pass(limits.electionMs + 200);
    expect(network.replica('r1').role).toBe('leader');
    expect(network.answers.get('x')).toMatchObject({ kind: 'applied' });
  });

  it('is bounded, by number and by bytes', () => {
    const network = led();
    untilBegun(network);
    const propose = (bytes: number, asker: string): void => {
      const proposal = { asker, command: new Uint8Array(bytes), request: '' };
      network.do('r1', { type: 'propose', proposal });
    };
    const large = limits.proposalBytesMax / limits.commandBytesMax;
    for (let at = 0; at < large; at++) propose(limits.commandBytesMax, `large ${at}`);
    propose(limits.commandBytesMax, 'one more');
    expect(network.answers.get('one more')).toEqual({ kind: 'refused', why: 'busy' });
  });
});
