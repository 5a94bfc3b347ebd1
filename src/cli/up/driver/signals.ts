import { exitCodes } from '../../invocation.ts';
import { limits } from '../../limits.ts';
import { isStartedByLauncher } from './parents.ts';

export type StopSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/**
 * Calls `first` on the first stop signal and `second` on a deliberate repeat. SIGHUP never counts as a
 * repeat, since the user is gone. npm and bin.mjs forward a Ctrl-C that the terminal has already sent to the
 * whole group, so signals that arrive close together count as one.
 */
export function onStopSignals(
  env: NodeJS.ProcessEnv,
  first: (signal: StopSignal) => void,
  second: () => void,
): () => void {
  const sameMs = isStartedByLauncher(env) ? limits.sameSignalUnderNpmMs : limits.sameSignalMs;
  let firstMs: number | undefined;
  const got = (signal: StopSignal): void => {
    const nowMs = performance.now();
    if (firstMs === undefined) {
      firstMs = nowMs;
      first(signal);
    } else if (signal !== 'SIGHUP' && nowMs - firstMs > sameMs) second();
  };
  const signals: readonly StopSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const signal of signals) process.on(signal, got);
  return () => {
    for (const signal of signals) process.off(signal, got);
  };
}

/** Runs `work` with a signal that the first Ctrl-C aborts. A second one ends the process. */
export async function runInterruptibly<T>(
  env: NodeJS.ProcessEnv,
  work: (interrupted: AbortSignal) => Promise<T>,
): Promise<T> {
  const interruption = new AbortController();
  const exit = (): void => process.exit(exitCodes.interrupted);
  const unwatch = onStopSignals(env, () => interruption.abort(), exit);
  return work(interruption.signal).finally(unwatch);
}
