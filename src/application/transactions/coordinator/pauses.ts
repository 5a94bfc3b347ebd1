import type { Host } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { millisecondsOf, retryAfterMsOf, retryDelayMs } from '../../background/index.ts';
import type { StepDefinition } from '../define.ts';
import { transactionApiMisuseError } from '../errors.ts';
import { limits } from '../limits.ts';

/** Returns the pause after a failure of a step, or undefined for the default. */
export function stepRetryPauseMs(
  step: StepDefinition | undefined,
  failure: { readonly earlierCount: number; readonly error: unknown },
  host: Host,
): number | undefined {
  const { backoffMs, backoffMsMax } = step ?? {};
  const hasOwnPolicy = backoffMs !== undefined || backoffMsMax !== undefined;
  if (hasOwnPolicy) return retryDelayMs(failure, { backoffMs, backoffMsMax }, host);

  const { error } = failure;
  const requestedMs = retryAfterMsOf(error, host.clock.wallMs());
  const isGeneralHint = error instanceof HoldfastError && requestedMs <= limits.generalRetryAfterMs;
  if (requestedMs === 0 || isGeneralHint) return undefined;
  return retryDelayMs(failure, { backoffMs: limits.backoffMsMin, backoffMsMax: limits.backoffMsMax }, host);
}

/** Returns when a step that sleeps or waits for a signal ends, or null for never. */
export function stepWaitEndMs({ name, waitMs }: StepDefinition, given: object, host: Host): number | null {
  const span = typeof waitMs === 'function' ? waitMs(given) : waitMs;
  const delayMs = span && millisecondsOf(`The wait of the step ${name}`, span, 'internal');
  if (typeof delayMs !== 'number' || Number.isNaN(delayMs)) {
    throw transactionApiMisuseError(
      `The step ${name} must wait for a number of milliseconds, not ${delayMs}. A Duration works too.`,
    );
  }

  const untilMs = Math.floor(host.clock.wallMs() + Math.max(0, delayMs));
  return Number.isSafeInteger(untilMs) ? untilMs : null;
}
