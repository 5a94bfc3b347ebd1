import { alignedPeriodMs, type Clock } from '../../foundation/host/index.ts';

/** Resolves after `delayMs`, or as soon as `signal` is aborted. */
export function sleepUnlessAborted(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = clock.setTimer(delayMs, end);
    signal.addEventListener('abort', end);
  });
}

/** Background work. `close` resolves when the current round has ended. */
export interface RepeatedTask {
  close(): Promise<void>;
}

/** Runs `work` now and then again after each pause, until it is closed. `work` must not reject. */
export function startRepeatedTask(
  clock: Clock,
  pauseMs: number,
  work: (signal: AbortSignal) => Promise<void>,
): RepeatedTask {
  const closing = new AbortController();
  const { signal } = closing;
  const running = (async () => {
    while (!signal.aborted) {
      await work(signal);
      await sleepUnlessAborted(clock, alignedPeriodMs(clock, pauseMs), signal);
    }
  })();
  return {
    close() {
      closing.abort();
      return running;
    },
  };
}
