import { join } from 'node:path';
import { HoldfastError, variable } from 'holdfast';
import type { Member } from 'holdfast/replicated-log';
import { parseEnvironment, readVariables, type Variables, type VariablesOf } from 'holdfast/service';
import { must, readAddress } from 'holdfast/std';
import { catalogAddress, orderReplicaAddresses, serviceAddressEnvVariables } from '../addresses.ts';

const schema = {
  ORDER_ID: variable.text().optional(),
  ORDER_ADDRESS: variable.address().optional(),
  ...serviceAddressEnvVariables,
};

export interface OrderEnvironment {
  /** This replica's id, from 1. */
  readonly id: number;
  readonly members: readonly Member[];
  /** The defaults for `PORT` and `HOST`. */
  readonly port: number;
  readonly listenOn: string | undefined;
  /** The data folder. If undefined, nothing is persisted. */
  readonly folder: string | undefined;
  /** The catalog's `host:port`. If undefined, it is looked up in the registry. */
  readonly catalog: string | undefined;
}

/**
 * Reads the environment. The replicas are configured either with separate variables for each replica, or as a
 * list in which this replica finds its own address.
 */
export function readOrderServiceEnvironment(variables: Variables): OrderEnvironment {
  const env = readVariables(schema, variables);
  const { port, dataFolder, instance } = parseEnvironment(variables);
  const members = orderReplicaAddresses(env);
  const { id, address } = ownMember(env, members, port);
  const own = must(readAddress(address), 'a checked address');
  const isNamed = env.ORDER_ADDRESSES !== undefined || env[`ORDER_PORT_${id as 1 | 2 | 3}`] !== undefined;
  // PORT overrides the port of this replica's address, unless that address was configured explicitly: it may
  // then be the address of a proxy in front of the replica.
  const ownPort = isNamed || !port ? own.port : port;
  const ownAddress = address.replace(/\d+$/, String(ownPort));
  const isLocal = /^(127\.|localhost$|::1$)/.test(own.host);
  const folder =
    dataFolder === undefined
      ? join('.holdfast', 'data', instance ?? `toystore-order-${id}`)
      : join(dataFolder, `order-${id}`);
  return {
    id,
    members: members.map((member) => (member.id === id ? { id, address: ownAddress } : member)),
    port: ownPort,
    listenOn: isLocal ? undefined : own.host.includes(':') ? '::' : '0.0.0.0',
    folder: dataFolder === ':memory:' ? undefined : folder,
    catalog: catalogAddress(env),
  };
}

/**
 * Returns this process's replica: the one that `ORDER_ID` names, else the one with its address or port, else
 * the first.
 */
function ownMember(
  { ORDER_ID: id, ORDER_ADDRESS: address }: VariablesOf<typeof schema>,
  members: readonly Member[],
  port: number | undefined,
): Member {
  const own = members.find((member) => {
    if (id !== undefined) return String(member.id) === id;
    if (address !== undefined) return member.address === address;
    return port === undefined || readAddress(member.address)?.port === port;
  });
  if (own !== undefined) return own;
  const all = members.map((member) => member.address).join(', ');
  const ids = members.map((member) => member.id).join(', ');
  const given = address === undefined ? `PORT ${port}` : `ORDER_ADDRESS "${address}"`;
  throw new HoldfastError(
    'invalid_argument',
    id === undefined
      ? `${given} is none of the replicas ${all}: set ORDER_ID to say which of them this is.`
      : `ORDER_ID must be one of ${ids}, not ${JSON.stringify(id)}.`,
  );
}
