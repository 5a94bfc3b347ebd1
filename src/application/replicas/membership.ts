import { join } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Member } from '../../storage/replicated-log/index.ts';
import { readVariables, type ServiceContext, variable } from '../service/index.ts';
import { limits } from './limits.ts';

/** The `env` of a replicated service in `holdfast.config.ts`: it tells each instance where its peers are. */
export const replicaEnv = { REPLICA_ADDRESS: '{address}', REPLICA_ADDRESSES: '{addresses}' } as const;

export interface ReplicaMembership extends Member {
  readonly members: readonly Member[];
  readonly folder: string | undefined;
}

/** Finds this instance among its peers. Its id is its position in `REPLICA_ADDRESSES`, from 1. */
export function replicaMembershipOf({ name, env }: ServiceContext): ReplicaMembership {
  const schema = {
    REPLICA_ADDRESS: variable.address().optional(),
    REPLICA_ADDRESSES: variable.list(variable.address(), limits.replicasMax).optional(),
  };
  const { REPLICA_ADDRESS: own, REPLICA_ADDRESSES: all = [] } = readVariables(schema, env.variables);

  const members = all.map((address, index) => ({ id: index + 1, address }));
  const member = members.find(({ address }) => address === own);
  if (member === undefined) {
    throw new HoldfastError(
      'invalid_argument',
      `REPLICA_ADDRESS (${own ?? 'unset'}) is not among REPLICA_ADDRESSES (${all.join() || 'unset'}). ` +
        `In holdfast.config.ts, give ${name} the setting env: replicaEnv.`,
    );
  }

  const { dataFolder = join('.holdfast', 'data', name) } = env;
  const folder = dataFolder === ':memory:' ? undefined : join(dataFolder, `replica-${member.id}`);
  return { ...member, members, folder };
}

/** Whether Holdfast starts every member, so that a new log can wait for all of them. */
export function awaitsAllPeers({ env }: ServiceContext): boolean {
  const schema = { HOLDFAST_AWAIT_PEERS: variable.oneOf('on', 'off').default('off') };
  return readVariables(schema, env.variables).HOLDFAST_AWAIT_PEERS === 'on';
}
