import { readVariables, type Variables, variable } from 'holdfast/service';
import { limits } from './limits.ts';

const schema = {
  SLEEP_DURATION_S: variable.number(0, limits.sleepSMax, 'seconds').default(limits.sleepS),
};

export interface AuthenEnvironment {
  readonly sleepS: number;
}

export function readEnvironment(variables: Variables): AuthenEnvironment {
  const env = readVariables(schema, variables);
  return { sleepS: env.SLEEP_DURATION_S };
}
