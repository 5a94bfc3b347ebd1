import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';

export interface PortSharingSettings {
  /** The number of workers, which is 1 for a single-threaded gateway. */
  readonly workers: number;
  readonly port: number;
  /** The value for the `sharesPort` option of `startService`. */
  readonly sharesPort: 'first' | 'further' | undefined;
}

/**
 * How many workers the environment configures, on which port, and whether other gateways listen there as
 * well, so that one can be replaced without a gap. Throws `invalid_argument`.
 */
export function readPortSharingSettings(
  variables: Readonly<Record<string, string | undefined>>,
): PortSharingSettings {
  const text = variables.HOLDFAST_WORKERS?.trim() || '1';
  const count = Number(text);
  if (!/^\d+$/.test(text) || count < 1 || count > limits.workersMax) {
    const range = `a whole number from 1 to ${limits.workersMax}`;
    throw new HoldfastError('invalid_argument', `HOLDFAST_WORKERS must be ${range}, not "${text}".`);
  }
  const port = Number(variables.PORT || 8000);
  if (count > 1 && port === 0) {
    const message = 'Several workers need a port that they all know: set PORT, or HOLDFAST_WORKERS=1.';
    throw new HoldfastError('invalid_argument', message);
  }
  const shared = variables.HOLDFAST_SHARE_PORT?.trim() || 'off';
  if (shared !== 'on' && shared !== 'off') {
    throw new HoldfastError('invalid_argument', `HOLDFAST_SHARE_PORT must be on or off, not "${shared}".`);
  }
  return {
    workers: count,
    port,
    sharesPort: shared === 'on' ? 'further' : count > 1 ? 'first' : undefined,
  };
}
