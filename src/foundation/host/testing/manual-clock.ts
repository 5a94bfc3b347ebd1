import type { Clock } from '../clock.ts';

/** A clock that moves only through `advance`, in steps of 100 ms. Like the real one, it lets periods vary. */
export function manualClock(): Clock & { advance(ms: number): Promise<void> } {
  const timers = new Set<{ atMs: number; fire: () => void }>();
  let nowMs = 0;
  return {
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    alignPeriod: (periodMs) => periodMs,
    setTimer(delayMs, fire) {
      const timer = { atMs: nowMs + delayMs, fire };
      timers.add(timer);
      return { cancel: () => timers.delete(timer) };
    },
    async advance(ms) {
      for (const endMs = nowMs + ms; nowMs < endMs;) {
        nowMs += 100;
        for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.fire();
        await new Promise(setImmediate);
      }
    },
  };
}
