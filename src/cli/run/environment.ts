import { hostname, networkInterfaces } from 'node:os';
import { parseEnvironment, plaintextWarning } from '../../application/service/index.ts';
import { authorityOf, HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import { consoleTokenOf, frontPageVariables } from '../../operations/control/index.ts';
import {
  fillVariables,
  gatewayText,
  type ProcessSpec,
  programVariables,
  type Topology,
  withTrustedPeers,
} from '../../operations/topology/index.ts';
import { loopback } from '../up/options.ts';

/** The variable that supplies each placeholder whose value depends on the deployment. */
const sources = {
  addresses: 'HOLDFAST_PEERS',
  gateway: 'HOLDFAST_GATEWAY',
  postgres: 'HOLDFAST_POSTGRES',
  redis: 'HOLDFAST_REDIS',
  data: 'DATA_DIR',
} as const;

/**
 * The variables of one process in a deployment: the topology's, overridden by those it was started with.
 * Throws `failed_precondition` if it would be open to other machines without a key, lacks its peers, or
 * would let the key travel unencrypted in production.
 */
export function deployedProcessEnvVariables(
  spec: ProcessSpec,
  topology: Topology,
  given: NodeJS.ProcessEnv,
  isInstanceNamed: boolean,
): NodeJS.ProcessEnv {
  const { role, service } = spec;
  const { CLUSTER_KEY: key, HOLDFAST_COLLECTOR: collector } = given;
  const host = given.HOST || loopback;
  if (!key && !/^(127\.|localhost$|::1$)/.test(host)) {
    const text = `Other machines can reach ${host}, so ${service} needs CLUSTER_KEY. Set it.`;
    throw new HoldfastError('failed_precondition', text);
  }
  const port = given.PORT || String(spec.port || 8080);
  const advertised =
    given.HOLDFAST_ADVERTISE_HOST || (/^(0\.0\.0\.0|::)$/.test(host) ? ownAddress() : host);
  const written = { ...spec.env, ...spec.deploy?.env };
  const own = fillVariables(written, {
    address: authorityOf({ host: advertised, port: Number(port) }),
    ...Object.fromEntries(Object.entries(sources).map(([name, source]) => [name, given[source]])),
  });
  const lacking = Object.keys(written).find((name) => written[name]?.includes('{addresses}') && !own[name]);
  if (lacking !== undefined && given[lacking] === undefined) {
    const text = `${service} needs the addresses of all its instances: set HOLDFAST_PEERS or ${lacking}.`;
    throw new HoldfastError('failed_precondition', text);
  }
  const env: NodeJS.ProcessEnv = {
    HOLDFAST_INSTANCE: isInstanceNamed ? spec.instance : `${service}-${hostname()}-${port}`,
    HOLDFAST_WEIGHT: spec.weight?.toString(),
    HOLDFAST_ZONE: isInstanceNamed ? spec.zone : undefined,
    HOLDFAST_VARIABLES: Object.keys(own).join() || undefined,
    ...(role === 'gateway' && { HOLDFAST_ROUTES: gatewayText(withTrustedPeers(topology.gateway, given)) }),
    ...(role === 'console' && key && { CONSOLE_TOKEN: consoleTokenOf(key) }),
    ...frontPageVariables(spec, topology),
    ...own,
    ...given,
    ...(topology.production && { HOLDFAST_PRODUCTION: 'true' }),
    ...(topology.network?.trustedNetwork && { HOLDFAST_TRUSTED_NETWORK: 'true' }),
    ...(topology.network?.serviceIdentity && { HOLDFAST_SERVICE_IDENTITY: 'on' }),
    ...programVariables(spec),
    ...{ PORT: port, HOLDFAST_ADVERTISE_HOST: advertised },
    ...(role === 'registry' && { HOLDFAST_REGISTRY: 'none' }),
  };
  // The cluster key is sent with telemetry only if that goes to the deployment's own collector.
  if (collector && role !== 'collector' && !env.OTEL_EXPORTER_OTLP_ENDPOINT) {
    env.OTEL_EXPORTER_OTLP_ENDPOINT = collector;
    for (const signal of key ? ['LOGS', 'TRACES', 'METRICS'] : []) {
      const prefix = `OTEL_EXPORTER_OTLP_${signal}`;
      if (!env[`${prefix}_ENDPOINT`])
        env[`${prefix}_HEADERS`] = `${keyHeader}=${encodeURIComponent(key ?? '')}`;
    }
  }
  if (topology.production) refusePlaintext(env);
  return Object.fromEntries(Object.entries(env).filter(([, value]) => value !== undefined));
}

function refusePlaintext(env: NodeJS.ProcessEnv): void {
  const addresses = () => ({ collector: env.HOLDFAST_COLLECTOR });
  const warning = plaintextWarning({ addresses }, parseEnvironment(env));
  if (warning !== undefined) throw new HoldfastError('failed_precondition', warning);
}

/**
 * Returns this container's IP address. Its host name does not resolve outside the container, and services
 * recognise a gateway by IP address.
 */
function ownAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const outer = all.filter(({ internal, scopeid }) => !internal && !scopeid);
  return (outer.find(({ family }) => family === 'IPv4') ?? outer[0])?.address ?? loopback;
}
