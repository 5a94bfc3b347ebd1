import { readVariables, type Variables, variable } from 'holdfast/service';
import { gateways } from '../environment.ts';
import { limits } from './limits.ts';

const schema = {
  GATEWAYS: gateways,
  SLEEP_DURATION_S: variable.number(0, limits.sleepSMax, 'seconds').default(limits.sleepS),
};

export interface AuthenEnvironment {
  /** `host:port` of those whose word about users is believed, and who are told of revocations. */
  readonly gateways: readonly string[];
  readonly sleepS: number;
}

export function readEnvironment(variables: Variables): AuthenEnvironment {
  const env = readVariables(schema, variables);
  return { gateways: env.GATEWAYS, sleepS: env.SLEEP_DURATION_S };
}
