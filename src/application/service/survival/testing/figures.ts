import { limits } from './limits.ts';
import type { CallSample } from './load.ts';

export function failedCallSamplesOf(samples: readonly CallSample[]): CallSample[] {
  return samples.filter(({ status }) => status !== 200);
}

export function callSamplesWithHttpMethod(samples: readonly CallSample[], method: string): CallSample[] {
  return samples.filter((sample) => sample.method === method);
}

/** Formats a failed call for the message of a failed test. */
export function describeFailedCall({
  id,
  method,
  startedAtMs,
  endedAtMs,
  status,
  error,
}: CallSample): string {
  const tookMs = Math.round(endedAtMs - startedAtMs);
  return `${method} ${id} after ${tookMs} ms: ${status ?? `${error?.code}: ${error?.message}`}`;
}

/** Returns a latency quantile in whole milliseconds, or 0 without samples. */
export function callLatencyQuantileMs(samples: readonly CallSample[], share: number): number {
  const sorted = samples.map((each) => each.endedAtMs - each.startedAtMs).sort((a, b) => a - b);
  return Math.round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0);
}

/** Prints the results of one scenario as one line. */
export function printScenarioResults(
  scenario: string,
  figures: Readonly<Record<string, string | number>>,
): void {
  const parts = Object.entries(figures).map(([name, value]) => `${name} ${value}`);
  console.log(`survival, ${scenario}: ${parts.join(', ')}`);
}

/** Waits while the load keeps running. */
export async function sleepWhileLoadRuns(ms: number): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, ms));
}

/** Resolves once the condition holds, or fails with `what` on timeout. */
export async function waitUntil(isSo: () => boolean, what: string): Promise<void> {
  const endsAtMs = performance.now() + limits.pollMsMax;
  while (!isSo()) {
    if (performance.now() > endsAtMs) throw new Error(`In vain, for ${limits.pollMsMax} ms: ${what}.`);
    await sleepWhileLoadRuns(limits.pollMs);
  }
}
