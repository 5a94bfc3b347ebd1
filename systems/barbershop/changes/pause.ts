import type { Clock } from 'holdfast/host';

/** Sleeps for the given time, or until the signal is aborted. */
export function abortableSleep(clock: Clock, pauseMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = clock.setTimer(signal.aborted ? 0 : pauseMs, end);
    signal.addEventListener('abort', end);
  });
}
