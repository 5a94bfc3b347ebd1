import { HoldfastError, variable } from 'holdfast';
import { readVariables, type Variables } from 'holdfast/service';
import { limits } from './limits.ts';

const redisUrl = variable.custom('redis://host:6379', (url) => {
  return /^rediss?:\/\/./.test(url) && URL.canParse(url) ? url : undefined;
});
const schema = {
  AUTHEN_ADDRESS: variable.address().optional(),
  CHAT_ADDRESS: variable.address().optional(),
  CHAT_ADDRESSES: variable.list(variable.address(), limits.peersMax),
  USER_CACHE: variable.list(redisUrl, limits.redisShardsMax),
};

export interface ChatEnvironment {
  /** Authen's `host:port`. If undefined, it is looked up in the registry. */
  readonly authen: string | undefined;
  /** The Redis nodes of the user cache. If the list is empty, the chat instances hold the cache in memory. */
  readonly userCache: readonly string[];
  /** The address at which other instances reach this one. It is undefined for a single instance. */
  readonly address: string | undefined;
  /** The addresses of all instances, including this one. If empty, the registry lists them. */
  readonly addresses: readonly string[];
}

export function readChatEnvironment(variables: Variables): ChatEnvironment {
  const env = readVariables(schema, variables);
  const { CHAT_ADDRESS: address, CHAT_ADDRESSES: addresses } = env;
  if (address === undefined && addresses.length > 0) {
    const text = `CHAT_ADDRESSES must be set with CHAT_ADDRESS beside, not "${addresses.join()}" alone.`;
    throw new HoldfastError('invalid_argument', text);
  }
  return {
    authen: env.AUTHEN_ADDRESS,
    userCache: env.USER_CACHE,
    address,
    addresses,
  };
}
