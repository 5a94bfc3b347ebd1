import { HoldfastError } from '../../../foundation/std/index.ts';
import { gatewayConfigDefaults, limits } from './limits.ts';

/**
 * Defaults from the environment for every service. They override the config, except a route's own settings.
 */
export interface GatewayDefaults {
  readonly attemptTimeoutMs?: number | undefined;
  readonly attemptsMax?: number | undefined;
  readonly ejectAfterFailures?: number | undefined;
  readonly inFlightMax?: number | undefined;
  readonly loadAlertPerS?: number | undefined;
}

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** Returns the files with which the gateway terminates TLS, if any. Throws `invalid_argument`. */
export function gatewayTlsFilesFromEnv(
  variables: EnvironmentVariables,
): { cert: string; key: string } | undefined {
  const { GATEWAY_TLS_CERT: cert, GATEWAY_TLS_KEY: key } = variables;
  if (cert && key) return { cert, key };
  if (!cert && !key) return undefined;
  throw new HoldfastError('invalid_argument', 'Set both GATEWAY_TLS_CERT and GATEWAY_TLS_KEY, or neither.');
}

/** Returns how long a client's connection may be idle between requests. Throws `invalid_argument`. */
export function gatewayIdleTimeoutMsFromEnv(variables: EnvironmentVariables): number {
  const text = variables.GATEWAY_IDLE_TIMEOUT_MS?.trim() ?? '';
  if (text === '') return gatewayConfigDefaults.idleTimeoutMs;

  const { idleTimeoutMsMin: min, idleTimeoutMsMax: max } = limits;
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;

  const problem = `GATEWAY_IDLE_TIMEOUT_MS must be a whole number of milliseconds from ${min} to ${max}`;
  throw new HoldfastError('invalid_argument', `${problem}, not ${JSON.stringify(text.slice(0, 80))}.`);
}

/** Throws `invalid_argument` with everything that is wrong. */
export function gatewayDefaultsFromEnv(variables: EnvironmentVariables): GatewayDefaults {
  const problems: string[] = [];
  const read = (name: string, max: number): number | undefined => {
    const text = variables[name]?.trim() ?? '';
    if (text === '') return undefined;
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= 1 && value <= max) return value;
    problems.push(
      `${name} must be a whole number from 1 to ${max}, not ${JSON.stringify(text.slice(0, 80))}.`,
    );
    return undefined;
  };
  const found = {
    attemptTimeoutMs: read('TIMEOUT_MS', limits.timeoutMsMax / gatewayConfigDefaults.timeoutFactor),
    attemptsMax: read('MAX_FAILURES', 3),
    ejectAfterFailures: read('TRIP_AFTER_FAILURES', 100),
    inFlightMax: read('TASK_LIMIT_PER_SERVICE', 4_096),
    loadAlertPerS: read('LOAD_THRESHOLD_PER_S_PER_SERVICE', 10_000),
  };
  if (problems.length > 0) throw new HoldfastError('invalid_argument', problems.join(' '));
  return found;
}
