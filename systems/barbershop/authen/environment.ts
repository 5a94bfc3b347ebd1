import { variable } from 'holdfast';
import { readVariables, type Variables } from 'holdfast/service';

import { limits } from './limits.ts';

const schema = {
  SLEEP_DURATION_S: variable.number(0, limits.sleepSMax, 'seconds').default(limits.sleepS),
  PASSWORD_MEMORY_KIB: variable.number(8, 1024 * 1024, 'KiB').default(limits.argon2.memoryKib),
};

export interface AuthenEnvironment {
  readonly sleepS: number;
  /** True under `holdfast serve`, where a new shop is managed. */
  readonly isServed?: boolean | undefined;
  /** Called at the start while the shop has no owner. */
  readonly printSetupUrl?: ((url: string) => void) | undefined;
  /** The memory that one password hash takes. Lower it only for tests. */
  readonly passwordMemoryKib?: number | undefined;
}

export function readAuthenEnvironment(variables: Variables): AuthenEnvironment {
  const env = readVariables(schema, variables);
  return { sleepS: env.SLEEP_DURATION_S, passwordMemoryKib: Math.round(env.PASSWORD_MEMORY_KIB) };
}
