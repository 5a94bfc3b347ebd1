import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { FollowerProgress } from './progress.ts';

const inFlightMax = 2;

/** Returns the progress of a follower that has acknowledged entries up to index 10. */
function replicating(): FollowerProgress {
  const progress = new FollowerProgress(8, 0);
  progress.appended(10, 100);
  return progress;
}

describe("the leader's Progress of a follower", () => {
  it('probes with one message at a time until the logs match', () => {
    const progress = new FollowerProgress(8, 0);
    expect([progress.state, progress.nextIndex, progress.mayTake(inFlightMax)]).toEqual([
      'probing',
      8,
      true,
    ]);
    progress.sent(9);
    expect([progress.nextIndex, progress.mayTake(inFlightMax)]).toEqual([8, false]);
    progress.rejected(5);
    expect([progress.nextIndex, progress.mayTake(inFlightMax)]).toEqual([5, true]);
    progress.appended(9, 100);
    expect([progress.state, progress.nextIndex, progress.matchIndex]).toEqual(['replicating', 10, 9]);
  });

  it('probes again after a heartbeat response, since the first response may be lost', () => {
    const progress = new FollowerProgress(8, 0);
    progress.sent(9);
    progress.heard(1);
    expect(progress.mayTake(inFlightMax)).toBe(true);
    progress.heard(0);
    expect(progress.round).toBe(1);
  });

  it('pipelines messages up to the in-flight limit', () => {
    const progress = replicating();
    progress.sent(12);
    expect([progress.nextIndex, progress.mayTake(inFlightMax)]).toEqual([13, true]);
    progress.sent(15);
    expect(progress.mayTake(inFlightMax)).toBe(false);
    progress.appended(11, 100);
    expect(progress.mayTake(inFlightMax)).toBe(false);
    progress.appended(12, 100);
    expect(progress.mayTake(inFlightMax)).toBe(true);
    progress.sent(16);
    progress.appended(16, 100);
    expect([progress.matchIndex, progress.nextIndex, progress.mayTake(1)]).toEqual([16, 17, true]);
  });

  it('never moves below the match index on stale responses', () => {
    const progress = replicating();
    progress.sent(12);
    progress.appended(12, 100);
    progress.appended(10, 100);
    expect(progress.matchIndex).toBe(12);
    progress.rejected(3);
    expect([progress.state, progress.nextIndex]).toEqual(['probing', 13]);
  });

  it('pauses during a snapshot and then probes after its index', () => {
    const progress = new FollowerProgress(8, 0);
    progress.sendingSnapshot(20);
    expect([progress.state, progress.mayTake(inFlightMax)]).toEqual(['snapshot', false]);
    progress.rejected(5);
    progress.heard(3);
    expect([progress.state, progress.nextIndex]).toEqual(['snapshot', 21]);
    progress.snapshotEnded();
    expect([progress.state, progress.nextIndex, progress.mayTake(inFlightMax)]).toEqual([
      'probing',
      21,
      true,
    ]);
  });

  it('keeps replicating when an earlier snapshot ends late', () => {
    const progress = replicating();
    progress.snapshotEnded();
    expect(progress.state).toBe('replicating');
  });

  it('resets the match index and probes after a reconnection', () => {
    const progress = replicating();
    progress.sent(20);
    progress.linked();
    expect([progress.matchIndex, progress.nextIndex, progress.state]).toEqual([0, 11, 'probing']);
    expect([progress.steadySinceMs, progress.mayTake(inFlightMax)]).toEqual([undefined, true]);
    progress.linked();
    expect(progress.nextIndex).toBe(11);
  });

  it('counts as steady from the time replication began', () => {
    const progress = replicating();
    progress.appended(11, 500);
    expect(progress.steadySinceMs).toBe(100);
  });
});

it('an unanswered probe is repeated once in a heartbeat interval, however many reads are confirmed', () => {
  const progress = new FollowerProgress(1, 0);
  progress.sent(5);

  const repeatsMs = [];
  for (let nowMs = 0; nowMs < 2 * limits.heartbeatMs; nowMs++) {
    progress.heardMs = nowMs;
    progress.heard(nowMs + 1);
    if (!progress.mayTake(1)) continue;
    progress.sent(5);
    repeatsMs.push(nowMs);
  }
  expect(repeatsMs).toEqual([0, limits.heartbeatMs]);
});
