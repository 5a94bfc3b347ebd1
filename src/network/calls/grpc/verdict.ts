import type { HoldfastError } from '../../../foundation/std/index.ts';
import type { Verdict } from '../core/events.ts';

/** The codes that indicate a fault of the instance, not of the request, and so count against it. */
const faultCodes = new Set(['unknown', 'internal', 'data_loss', 'deadline_exceeded']);

/** @internal Classifies an error response by what it indicates about the instance. */
export function verdictOf(error: HoldfastError): Verdict {
  // These two codes mean that the request was not executed.
  if (error.code === 'unavailable') return 'overloaded';
  if (error.code === 'resource_exhausted') return 'limited';
  return faultCodes.has(error.code) ? 'failed' : 'ok';
}
