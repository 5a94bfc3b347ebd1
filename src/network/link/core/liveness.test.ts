import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { LivenessMonitor } from './liveness.ts';

/** Calls `beat` whenever it is due until `endMs`, and returns each pulse with its time. */
function live(liveness: LivenessMonitor, endMs: number): string[] {
  const said: string[] = [];
  for (let nowMs = liveness.dueMs; nowMs <= endMs; nowMs = liveness.dueMs) {
    for (const pulse of liveness.beat(nowMs)) said.push(`${pulse} ${nowMs}`);
  }
  return said;
}

describe('LivenessMonitor', () => {
  it('sends heartbeats only while nothing else is sent', () => {
    const liveness = new LivenessMonitor(limits, 0);
    const said: string[] = [];
    for (let nowMs = 0; nowMs <= 1000; nowMs += 10) {
      liveness.heard(nowMs);
      if (nowMs < 500) liveness.sent(nowMs);
      if (nowMs >= liveness.dueMs) said.push(...liveness.beat(nowMs).map((pulse) => `${pulse} ${nowMs}`));
    }
    expect(said).toEqual(['heartbeat 740', 'heartbeat 990']);
  });

  it('reports a silent peer once, and then reports it dead', () => {
    const liveness = new LivenessMonitor(limits, 0);
    const said = live(liveness, 10_000).filter((line) => !line.startsWith('heartbeat'));
    expect(said).toEqual(['silent 750', 'dead 2000']);
    expect(liveness.beat(5000)).toEqual([]);
    expect(liveness.dueMs).toBe(Number.POSITIVE_INFINITY);
  });

  it('returns the length of a silence when the peer is heard again', () => {
    const liveness = new LivenessMonitor(limits, 0);
    expect(liveness.heard(700)).toBeUndefined();
    live(liveness, 1600);
    expect(liveness.silent).toBe(true);
    expect(liveness.heard(1600)).toBe(900);
    expect(liveness.silent).toBe(false);
    expect(live(liveness, 2400).slice(-2)).toEqual(['silent 2350', 'heartbeat 2350']);
  });

  it('does not count a pause of this process as silence of the peer', () => {
    const liveness = new LivenessMonitor(limits, 0);
    live(liveness, 700);
    // The timer was due at 750 ms, but fires at 10,750 ms.
    liveness.excuse(10_000, 10_750);
    expect(liveness.beat(10_750)).toEqual(['heartbeat']);
    expect(liveness.dueMs).toBe(10_750 + limits.graceMs);
    expect(live(liveness, 10_750 + limits.graceMs)).toEqual(['silent 10800']);
    const heard = new LivenessMonitor(limits, 0);
    heard.heard(100);
    heard.excuse(10_000, 10_100);
    expect(heard.heard(10_110)).toBeUndefined();
    expect(heard.silent).toBe(false);
  });

  it('sends a heartbeat up to half a period early, so that links can share a timer tick', () => {
    const liveness = new LivenessMonitor(limits, 0);
    expect(liveness.beat(124)).toEqual([]);
    expect(liveness.beat(125)).toEqual(['heartbeat']);
  });
});
