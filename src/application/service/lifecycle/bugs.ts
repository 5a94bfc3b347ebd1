import type { AssertionFailure } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { StartOptions } from './running.ts';

/** Logs a failed assertion and passes it to `onBug`. Without `onBug`, it is thrown as an uncaught error. */
export function reportAssertionFailure(
  error: AssertionFailure,
  log: Logger,
  onBug: StartOptions['onBug'],
): void {
  log.fatal({ error });
  if (onBug !== undefined) {
    onBug(error);
    return;
  }

  setImmediate(() => {
    throw error;
  });
}
