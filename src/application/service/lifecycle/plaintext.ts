import { clusterTls } from '../../../foundation/tls/index.ts';
import type { ServiceDefinition } from '../define.ts';
import { isLoopback, type ServiceEnvironment } from '../settings/environment.ts';

/** What to do about a cluster key that would cross the network unencrypted. */
export const enableTlsAdviceText =
  'Set HOLDFAST_TLS_CERT, HOLDFAST_TLS_KEY and HOLDFAST_TLS_CA (see: holdfast certs), or ' +
  'HOLDFAST_TRUSTED_NETWORK=true if no third party can read this network.';

/** Returns a warning if the cluster key would travel unencrypted between this and another machine. */
export function plaintextWarning(
  { addresses, public: isPublic }: Pick<ServiceDefinition, 'addresses' | 'public'>,
  { clusterKey, host, registries, variables }: ServiceEnvironment,
): string | undefined {
  if (clusterKey === undefined || variables.HOLDFAST_TRUSTED_NETWORK === 'true' || clusterTls(variables))
    return;
  const remote = [...registries, ...Object.values(addresses?.(variables) ?? {})].find((address) => {
    const url = URL.parse(address ?? '');
    return url?.protocol === 'http:' && !isLoopback(url.hostname.replace(/^\[|\]$/g, ''));
  });
  // A public port gets no warning, because it is exposed for external clients, which do not send the cluster
  // key.
  if (remote === undefined && (isPublic || isLoopback(host))) return undefined;
  const way = remote === undefined ? `from other machines to ${host}` : `to ${remote}`;
  return `The cluster key travels unencrypted ${way}. ${enableTlsAdviceText}`;
}

/** Returns what a service should log at its start about who can reach its internal endpoints. */
export function endpointExposureWarnings(definition: ServiceDefinition, env: ServiceEnvironment): string[] {
  if (env.hasMadeUpKey) {
    return [
      `CLUSTER_KEY is not set and ${env.host} is not loopback, so the internal endpoints are closed.`,
    ];
  }
  if (env.clusterKey !== undefined) return [plaintextWarning(definition, env) ?? []].flat();
  return ['CLUSTER_KEY is not set: any process on this machine may use the internal endpoints.'];
}
