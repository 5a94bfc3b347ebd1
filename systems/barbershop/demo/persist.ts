import { setTimeout } from 'node:timers/promises';
import { doublingMs, HoldfastError } from 'holdfast/std';
import { limits } from './limits.ts';

/** Retries a step on transient failures, so the step must be idempotent. */
export async function retryTransient<Result>(step: () => Promise<Result>): Promise<Result> {
  for (let failures = 0; ; failures++) {
    const pauseMs = doublingMs(limits.pauseFirstMs, failures);
    try {
      return await step();
    } catch (error) {
      const mayPass = error instanceof HoldfastError && error.retryable;
      if (!mayPass || pauseMs > limits.pauseLastMs) throw error;
    }
    await setTimeout(pauseMs);
  }
}
