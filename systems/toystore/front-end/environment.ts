import { variable } from 'holdfast';
import { readVariables, type Variables } from 'holdfast/service';
import {
  catalogAddress,
  type OrderReplicaAddress,
  orderReplicaAddresses,
  serviceAddressEnvVariables,
} from '../addresses.ts';
import { limits } from './limits.ts';

const schema = {
  CACHE: variable.oneOf('on', 'off').default('on'),
  CACHE_SIZE: variable.integer(1, limits.cacheEntriesMax).default(limits.cacheEntries),
  LEADER_CHECK_MS: variable
    .integer(limits.leaderCheckMsMin, limits.leaderCheckMsMax)
    .default(limits.leaderCheckMs),
  ...serviceAddressEnvVariables,
};

export interface FrontEndEnvironment {
  /** The number of products that the cache keeps; undefined without a cache. */
  readonly cacheEntries: number | undefined;
  readonly leaderCheckMs: number;
  /** The catalog's `host:port`. If undefined, it is looked up in the registry. */
  readonly catalog: string | undefined;
  /** The order replicas. If undefined, they are looked up in the registry. */
  readonly orders: readonly OrderReplicaAddress[] | undefined;
}

export function readFrontEndEnvironment(variables: Variables): FrontEndEnvironment {
  const env = readVariables(schema, variables);
  const namesOrders = Object.entries(env).some(([name, value]) => name.startsWith('ORDER_') && value);
  return {
    cacheEntries: env.CACHE === 'on' ? env.CACHE_SIZE : undefined,
    leaderCheckMs: env.LEADER_CHECK_MS,
    catalog: catalogAddress(env),
    orders: namesOrders ? orderReplicaAddresses(env) : undefined,
  };
}
