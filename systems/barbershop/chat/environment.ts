import type { Variables } from 'holdfast/service';
import { HoldfastError, readAddress } from 'holdfast/std';
import { gatewaysIn, listIn, textOf, wrong } from '../environment.ts';
import { limits } from './limits.ts';

export interface ChatEnvironment {
  /** `host:port` of those whose word about users is believed. */
  readonly gateways: readonly string[];
  /** `host:port` of authen; undefined: where the registry says. */
  readonly authen: string | undefined;
  /** Redis nodes that keep what is known of users; without any the instances do. */
  readonly userCache: readonly string[];
  /** Where the other instances reach this one; undefined for one that is alone. */
  readonly address: string | undefined;
  /** Of all instances, this one too. */
  readonly addresses: readonly string[];
}

/** Throws `invalid_argument` with a sentence for what is wrong. */
export function readEnvironment(variables: Variables): ChatEnvironment {
  const addresses = listIn(variables, 'CHAT_ADDRESSES');
  const address = textOf(variables, 'CHAT_ADDRESS');
  const authen = textOf(variables, 'AUTHEN_ADDRESS');
  const named = { CHAT_ADDRESS: address, AUTHEN_ADDRESS: authen };
  for (const [name, text] of Object.entries(named)) {
    if (text !== undefined && readAddress(text) === undefined)
      throw wrong(`${name} must be host:port`, text);
  }
  const isList = addresses.length <= limits.peersMax && addresses.every((each) => readAddress(each));
  if (!isList || (address === undefined && addresses.length > 0)) {
    const rule = `CHAT_ADDRESSES must be up to ${limits.peersMax} of host:port, with CHAT_ADDRESS beside`;
    throw wrong(rule, addresses.join());
  }
  const userCache = listIn(variables, 'USER_CACHE');
  if (userCache.length > limits.redisShardsMax || !userCache.every(isRedis)) {
    // Not shown: there may be a password in it.
    const text = `USER_CACHE must be up to ${limits.redisShardsMax} of redis://host:6379 with commas between.`;
    throw new HoldfastError('invalid_argument', text);
  }
  return { gateways: gatewaysIn(variables), authen, userCache, address, addresses };
}

const isRedis = (url: string): boolean => /^rediss?:\/\/./.test(url) && URL.canParse(url);
