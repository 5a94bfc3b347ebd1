import { repeatedInterruptMs } from '../../../foundation/std/index.ts';
import { exitCodes } from '../../invocation.ts';

export type StopSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/**
 * Calls `first` on the first stop signal and `second` on a later Ctrl-C. Other signals never count as a
 * repeat, because a service manager sends them to every process, and launchers pass them on.
 */
export function onStopSignals(
  env: NodeJS.ProcessEnv,
  first: (signal: StopSignal) => void,
  second: () => void,
): () => void {
  const sameMs = repeatedInterruptMs(env);
  let firstMs: number | undefined;
  const got = (signal: StopSignal): void => {
    const nowMs = performance.now();
    if (firstMs === undefined) {
      firstMs = nowMs;
      first(signal);
    } else if (signal === 'SIGINT' && nowMs - firstMs > sameMs) second();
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
