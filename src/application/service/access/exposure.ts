/** What a service needs of its cluster key if other machines can reach it. */

import { acceptedClusterKeys } from '../../../foundation/cluster-key/index.ts';
import type { Random } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { isLoopback, type ServiceEnvironment } from '../settings/environment.ts';

type Exposure = Pick<ServiceEnvironment, 'host' | 'variables' | 'clusterKey'>;

/** Random keys of this length cannot be guessed through a port. */
const keyLengthMin = 16;

/** The peer's address does not count, because a sidecar's clients arrive from loopback. */
const isExposed = ({ host, variables }: Exposure): boolean =>
  !isLoopback(host) && variables.HOLDFAST_LAB !== 'container';

/** @internal Throws `failed_precondition` if other machines could guess a key that is accepted. */
export function refuseShortKey(env: Exposure): void {
  const { clusterKey } = env;
  if (clusterKey === undefined || !isExposed(env)) return;

  const keys = acceptedClusterKeys(clusterKey) ?? [clusterKey];
  if (keys.every(({ length }) => length >= keyLengthMin)) return;
  throw new HoldfastError(
    'failed_precondition',
    `A key in CLUSTER_KEY, CLUSTER_KEY_SECONDARY or CLUSTER_KEY_FILE has fewer than ${keyLengthMin} ` +
      'characters, so a client on another machine could guess it. Make one with: openssl rand -hex 32',
  );
}

/**
 * Gives an exposed service without a cluster key a random one. No client can know it, so everything that
 * checks the key refuses all clients, including the service's own checks and links.
 */
export function withKeyIfExposed(env: ServiceEnvironment, random: Random): ServiceEnvironment {
  if (env.clusterKey !== undefined || !isExposed(env)) return env;
  return { ...env, clusterKey: Buffer.from(random.bytes(32)).toString('hex'), hasMadeUpKey: true };
}
