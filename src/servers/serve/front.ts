import { resolve } from 'node:path';
import type { ServiceDefinition, Variables } from '../../application/service/index.ts';
import { acceptedClusterKeys } from '../../foundation/cluster-key/index.ts';
import { deriveSigningKey, KeySet } from '../../network/identity/index.ts';
import { type Topology, withTrustedPeers } from '../../operations/topology/index.ts';
import { fixedConfigSource } from '../gateway/config/source.ts';
import type { RevocationStore } from '../gateway/revocations/store.ts';
import { gatewayService } from '../gateway/service.ts';
import type { ServiceDirectory } from './directory.ts';
import { addTunnelEndpoint } from './tunnel-endpoint.ts';

export interface EmbeddedGatewayOptions {
  readonly topology: Topology;
  /** The config's folder. */
  readonly folder: string;
  readonly hasRoutes: boolean;
  /** False if the gateway is embedded in another HTTP server, which then terminates TLS. */
  readonly hasPort: boolean;
  readonly isPortHeldByParent: boolean | undefined;
  readonly variables: Variables;
  readonly clusterKey: string;
  readonly directory: ServiceDirectory;
  readonly revocations: RevocationStore;
  /** The secret of the transaction coordinator that runs in this process. */
  readonly coordinatorSecret: string;
  /** Called when the port closes. The drain waits for its result. */
  onDrain(): Promise<unknown>;
}

/**
 * Defines the service behind the process's one port: the gateway, plus a tunnel to the services for callers
 * with the cluster key.
 */
export async function defineEmbeddedGateway(options: EmbeddedGatewayOptions): Promise<ServiceDefinition> {
  const { topology, folder, hasRoutes, variables, clusterKey } = options;
  const config = hasRoutes ? withTrustedPeers(topology.gateway, variables) : { routes: [] };
  const pages = config.pages?.map((page) => ({ ...page, files: resolve(folder, page.files) }));

  const tls = topology.network?.gateway?.tls;
  const pathOf = (given: string | undefined): string | undefined =>
    given && options.hasPort ? resolve(folder, given) : undefined;
  const source = fixedConfigSource(
    { ...config, pages },
    {
      ...variables,
      GATEWAY_TLS_CERT: pathOf(variables.GATEWAY_TLS_CERT || tls?.cert),
      GATEWAY_TLS_KEY: pathOf(variables.GATEWAY_TLS_KEY || tls?.key),
    },
  );

  // A service that runs separately sees all `holdfast serve` processes as one gateway, so they must sign with
  // one key.
  const [, ...otherKeys] = acceptedClusterKeys(clusterKey) ?? [];
  const keys = new KeySet([
    await deriveSigningKey(clusterKey),
    ...(await Promise.all(otherKeys.map(deriveSigningKey))),
  ]);
  const definition = gatewayService(source, {
    keys,
    revocations: () => options.revocations,
    coordinatorSecret: options.coordinatorSecret,
    // An idle connection would delay each reload, and a request that crosses its close would be lost.
    closesConnections: options.isPortHeldByParent,
  });

  return {
    ...definition,
    async http(app, context) {
      await definition.http?.(app, context);
      addTunnelEndpoint(app, context, options.directory);
      context.onDrain(options.onDrain);
    },
  };
}
