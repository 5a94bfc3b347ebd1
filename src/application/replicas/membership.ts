import { join } from 'node:path';
import { HoldfastError, readAddress } from '../../foundation/std/index.ts';
import type { Member } from '../../storage/replicated-log/index.ts';
import { readVariables, type ServiceContext, type Variable, variable } from '../service/index.ts';
import { limits } from './limits.ts';

/** The `env` of a replicated service in `holdfast.config.ts`: it tells each instance where its peers are. */
export const replicaEnv = { REPLICA_ADDRESS: '{address}', REPLICA_ADDRESSES: '{addresses}' } as const;

/**
 * The schema of a variable that lists replicas. An entry is `host:port`, whose id is its position from 1, or
 * `id=host:port`, which keeps its id when another entry is dropped.
 */
export function replicaListVariable(): Variable<readonly Member[]> {
  const entries = variable.list(
    variable.custom('host:port or id=host:port', parseEntry),
    limits.replicasMax,
  );

  return variable.custom(`${entries.rule}, with different ids`, (text) => {
    const members = entries
      .parse(text)
      ?.map(({ id, address }, index) => ({ id: id ?? index + 1, address }));
    const ids = new Set(members?.map(({ id }) => id));
    return ids.size === members?.length ? members : undefined;
  });
}

function parseEntry(text: string): { readonly id?: number; readonly address: string } | undefined {
  const separator = text.indexOf('=');
  const address = text.slice(separator + 1);
  if (readAddress(address) === undefined) return undefined;
  if (separator < 0) return { address };

  const id = variable.integer(1, limits.replicaIdMax).parse(text.slice(0, separator));
  return id === undefined ? undefined : { id, address };
}

export interface ReplicaMembership extends Member {
  readonly members: readonly Member[];
  readonly folder: string | undefined;
}

/** Finds this instance among its peers in `REPLICA_ADDRESSES`. */
export function replicaMembershipOf({ name, env }: ServiceContext): ReplicaMembership {
  const schema = {
    REPLICA_ADDRESS: variable.address().optional(),
    REPLICA_ADDRESSES: replicaListVariable().optional(),
  };
  const { REPLICA_ADDRESS: own, REPLICA_ADDRESSES: members = [] } = readVariables(schema, env.variables);

  const member = members.find(({ address }) => address === own);
  if (member === undefined) {
    const all = members.map(({ address }) => address);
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
