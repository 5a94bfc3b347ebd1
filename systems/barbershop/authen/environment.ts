import type { Variables } from 'holdfast/service';
import { gatewaysIn, textOf, wrong } from '../environment.ts';
import { limits } from './limits.ts';

export interface AuthenEnvironment {
  /** `host:port` of those whose word about users is believed, and who are told of revocations. */
  readonly gateways: readonly string[];
  readonly sleepS: number;
}

/** Throws `invalid_argument` with a sentence for what is wrong. */
export function readEnvironment(variables: Variables): AuthenEnvironment {
  return {
    gateways: gatewaysIn(variables),
    sleepS: sleepIn(textOf(variables, 'SLEEP_DURATION_S')),
  };
}

function sleepIn(text: string | undefined): number {
  if (text === undefined) return limits.sleepS;
  if (/^\d{1,4}(\.\d{1,3})?$/.test(text) && Number(text) <= limits.sleepSMax) return Number(text);
  throw wrong(`SLEEP_DURATION_S must be a number of seconds from 0 to ${limits.sleepSMax}`, text);
}
