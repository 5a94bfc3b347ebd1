import { describe, expect, it } from 'vitest';
import { Progress } from './progress.ts';

const inFlightMax = 2;

/** A follower that has taken all up to 10. */
function replicating(): Progress {
  const progress = new Progress(8, 0);
  progress.appended(10, 100);
  return progress;
}

describe('a follower, as its leader knows it', () => {
  it('gets one message at a time until it is known where the logs part', () => {
    const progress = new Progress(8, 0);
    expect([progress.state, progress.next, progress.mayTake(inFlightMax)]).toEqual(['probing', 8, true]);
    progress.sent(9);
    expect([progress.next, progress.mayTake(inFlightMax)]).toEqual([8, false]);
    progress.rejected(5);
    expect([progress.next, progress.mayTake(inFlightMax)]).toEqual([5, true]);
    progress.appended(9, 100);
    expect([progress.state, progress.next, progress.match]).toEqual(['replicating', 10, 9]);
  });

  it('is asked again after it has answered a heartbeat, as the answer may be lost', () => {
    const progress = new Progress(8, 0);
    progress.sent(9);
    progress.heard(1);
    expect(progress.mayTake(inFlightMax)).toBe(true);
    progress.heard(0);
    expect(progress.round).toBe(1);
  });

  it('gets messages without waiting for answers, up to a bound', () => {
    const progress = replicating();
    progress.sent(12);
    expect([progress.next, progress.mayTake(inFlightMax)]).toEqual([13, true]);
    progress.sent(15);
    expect(progress.mayTake(inFlightMax)).toBe(false);
    progress.appended(11, 100);
    expect(progress.mayTake(inFlightMax)).toBe(false);
    progress.appended(12, 100);
    expect(progress.mayTake(inFlightMax)).toBe(true);
    progress.sent(16);
    progress.appended(16, 100);
    expect([progress.match, progress.next, progress.mayTake(1)]).toEqual([16, 17, true]);
  });

  it('never goes back behind what it has made durable, whatever comes late', () => {
    const progress = replicating();
    progress.sent(12);
    progress.appended(12, 100);
    progress.appended(10, 100);
    expect(progress.match).toBe(12);
    progress.rejected(3);
    expect([progress.state, progress.next]).toEqual(['probing', 13]);
  });

  it('gets nothing while a snapshot is on its way, and what is behind it then', () => {
    const progress = new Progress(8, 0);
    progress.sendingSnapshot(20);
    expect([progress.state, progress.mayTake(inFlightMax)]).toEqual(['snapshot', false]);
    progress.rejected(5);
    progress.heard(3);
    expect([progress.state, progress.next]).toEqual(['snapshot', 21]);
    progress.snapshotEnded();
    expect([progress.state, progress.next, progress.mayTake(inFlightMax)]).toEqual(['probing', 21, true]);
  });

  it('is not taken back from replicating by the end of a snapshot of before', () => {
    const progress = replicating();
    progress.snapshotEnded();
    expect(progress.state).toBe('replicating');
  });

  it('may have less than before when its link is new', () => {
    const progress = replicating();
    progress.sent(20);
    progress.linked();
    expect([progress.match, progress.next, progress.state]).toEqual([0, 11, 'probing']);
    expect([progress.steadySinceMs, progress.mayTake(inFlightMax)]).toEqual([undefined, true]);
    progress.linked();
    expect(progress.next).toBe(11);
  });

  it('is steady since it began to replicate', () => {
    const progress = replicating();
    progress.appended(11, 500);
    expect(progress.steadySinceMs).toBe(100);
  });
});
