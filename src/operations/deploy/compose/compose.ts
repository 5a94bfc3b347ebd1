import { HoldfastError } from '../../../foundation/std/index.ts';
import { identityOf } from '../../topology/index.ts';
import type { Deployment, DeploymentWorkload } from '../plan.ts';
import { generatedFileHeader, yamlText } from '../yaml.ts';
import type { ComposeBuildConfig } from './container.ts';
import {
  type ComposeFragment,
  type ComposeService,
  dependsOn,
  escapeForCompose,
  healthcheck,
  secretsVolume,
  unprivilegedContainerSettings,
} from './container.ts';
import { elkComposeFragment, logstashVariables } from './elk.ts';
import { databaseSecretName, postgresComposeFragment, postgresUrl } from './postgres.ts';
import {
  redisClusterComposeFragment,
  redisClusterNodes,
  redisSecretName,
  redisUrls,
  registryRedisComposeFragment,
  registryRedisNodeName,
} from './redis.ts';

/**
 * Returns a container's health check. It uses Bash, which starts much faster than Node, because it runs every
 * few seconds.
 */
function check(path: string | undefined): object {
  const connect = 'exec 3<>/dev/tcp/$HOST/$PORT';
  if (path === undefined) return healthcheck(connect);
  const escaped = path.replace(/["$`\\]/g, encodeURIComponent);
  return healthcheck(`${connect}
printf "GET %s HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n" "${escaped}" >&3
read -r _ status _ <&3
[ $status -lt 400 ]
`);
}

/** Returns the text of a Compose file. Throws `failed_precondition` if two containers would share a name. */
export function renderCompose(
  deployment: Deployment,
  image: string,
  build: ComposeBuildConfig = '.',
): string {
  const { name, workloads } = deployment;
  const databases = workloads.flatMap((each) => (each.postgresVariable ? each.name : []));
  const onRedis = workloads.filter((each) => each.redisVariable).map(({ spec }) => spec.role);
  const parts = [
    appPart(deployment, image),
    ...(databases.length > 0 ? [postgresComposeFragment(databases)] : []),
    ...(onRedis.includes('registry') ? [registryRedisComposeFragment()] : []),
    ...(onRedis.some((role) => role !== 'registry') ? [redisClusterComposeFragment()] : []),
    ...(workloads.some(({ spec }) => spec.role === 'collector') ? [elkComposeFragment()] : []),
  ];
  const containers = [
    ['secrets', secretsContainer(parts, image, build)] as const,
    ...parts.flatMap((part) => Object.entries(part.containers)),
  ];
  const names = containers.map(([container]) => container);
  const clash = names.find((each, index) => names.indexOf(each) !== index);
  if (clash !== undefined) {
    const text = `Compose needs the name ${clash} for a database: give the service another name.`;
    throw new HoldfastError('failed_precondition', text);
  }
  const volumes = containers.flatMap(([, each]) =>
    (each.volumes ?? []).flatMap((mount) => /^\w[\w.-]*/.exec(mount) ?? []),
  );
  const file = {
    name,
    ...Object.assign({}, ...parts.map(({ fragments }) => fragments)),
    services: Object.fromEntries(containers),
    volumes: Object.fromEntries(volumes.map((volume) => [volume, {}])),
  };
  const header = generatedFileHeader('compose');
  return `${header}# Start it with: docker compose up --build\n${yamlText(file, true)}`;
}

function appPart({ workloads, serviceIdentity }: Deployment, image: string): ComposeFragment {
  const shared = {
    image,
    pull_policy: 'never',
    ...unprivilegedContainerSettings(),
    stop_grace_period: `${Math.max(...workloads.map(({ stopGraceS }) => stopGraceS))}s`,
    healthcheck: check('/ready'),
  };
  const { HOST, HOLDFAST_REGISTRY, HOLDFAST_COLLECTOR } = workloads[0]?.env ?? {};
  const variables: Record<string, string | undefined> = {
    ...{ HOST, HOLDFAST_REGISTRY, HOLDFAST_COLLECTOR, DATA_DIR: '' },
    HOLDFAST_SECRETS: '/secrets',
    CLUSTER_KEY: '{secret:cluster-key}',
    HOLDFAST_METRICS_TOKEN: `\${HOLDFAST_METRICS_TOKEN:-}`,
    ...(serviceIdentity && {
      HOLDFAST_SERVICE_IDENTITY: 'on',
      HOLDFAST_TLS_CERT: '/secrets/tls.crt',
      HOLDFAST_TLS_KEY: '/secrets/tls.key',
      HOLDFAST_TLS_CA: '/secrets/ca.crt',
    }),
    // The Compose network is a bridge inside one machine, so it is trusted.
    HOLDFAST_TRUSTED_NETWORK: 'true',
  };
  const servers = workloads.flatMap(({ spec }) =>
    /^(registry|collector)$/.test(spec.role) ? spec.role : [],
  );
  const containers = workloads.flatMap((workload) =>
    workload.instances.map((instance) => {
      const own = Object.entries(variablesOf(workload, instance));
      const environment = {
        '<<': variables,
        ...Object.fromEntries(own.filter(([name, value]) => variables[name] !== value)),
      };
      return [instance, { '<<': shared, ...containerOf(workload, instance, servers), environment }];
    }),
  );
  const secretsOf = (workload: DeploymentWorkload): string[] => [
    'cluster-key',
    ...(workload.postgresVariable ? [databaseSecretName(workload.name)] : []),
    ...(workload.redisVariable ? [redisSecretName(redisNodesOf(workload))] : []),
    ...(serviceIdentity ? [`identity:${identityOf(workload.spec)}`] : []),
  ];
  return {
    fragments: { 'x-app': shared, 'x-variables': variables },
    containers: Object.fromEntries(containers),
    secrets: Object.fromEntries(workloads.map((workload) => [workload.name, secretsOf(workload)])),
  };
}

/**
 * Returns the container that keeps all secrets in its own volume, and copies each secret into the volumes of
 * the containers that need it.
 */
function secretsContainer(
  parts: readonly ComposeFragment[],
  image: string,
  build: ComposeBuildConfig,
): ComposeService {
  const shares = parts.flatMap(({ secrets = {} }) => Object.entries(secrets));
  return {
    // The shared image is built by this container, since every other container waits for it.
    build,
    image,
    pull_policy: 'never',
    ...unprivilegedContainerSettings(),
    // Runs as root, because a new volume belongs to root, whereas `/data` belongs to the image's user.
    user: '0:0',
    cap_add: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER'],
    restart: 'no',
    network_mode: 'none',
    command: ['holdfast', 'secrets'],
    environment: {
      DATA_DIR: '/data',
      HOLDFAST_SHARES: shares
        .flatMap(([owner, names]) => names.map((name) => `/shares/${owner} ${name}\n`))
        .join(''),
    },
    healthcheck: { disable: true },
    volumes: ['secrets:/data', ...shares.map(([owner]) => `secrets-${owner}:/shares/${owner}`)],
  };
}

function containerOf(
  workload: DeploymentWorkload,
  instance: string,
  servers: readonly string[],
): ComposeService {
  const { spec, port, readyPath, volumeGiB, postgresVariable, redisVariable } = workload;
  return {
    command: ['holdfast', 'run', instance],
    ...((spec.role === 'gateway' || spec.role === 'console') && { ports: [`127.0.0.1:${port}:${port}`] }),
    ...(readyPath !== '/ready' && { healthcheck: check(readyPath) }),
    volumes: [secretsVolume(workload.name), ...(volumeGiB === undefined ? [] : [`${instance}:/data`])],
    depends_on: {
      ...dependsOn('completed_successfully', ['secrets', ...(postgresVariable ? ['postgres-setup'] : [])]),
      ...dependsOn('healthy', servers.includes(spec.role) ? [] : servers),
      ...dependsOn('healthy', redisVariable ? redisNodesOf(workload) : []),
    },
  };
}

const redisNodesOf = ({ spec }: DeploymentWorkload): readonly string[] =>
  spec.role === 'registry' ? [registryRedisNodeName] : redisClusterNodes;

function variablesOf(workload: DeploymentWorkload, instance: string): Record<string, string> {
  const { name, spec, port, instances, hasPeers, postgresVariable, redisVariable } = workload;
  const given = (variable: string) => [variable, `\${${variable}:?${name} needs it: set it in .env}`];
  return {
    ...Object.fromEntries(
      Object.entries(workload.env).map(([key, value]) => [key, escapeForCompose(value)]),
    ),
    ...(hasPeers && {
      HOLDFAST_ADVERTISE_HOST: instance,
      HOLDFAST_PEERS: instances.map((each) => `${each}:${port}`).join(),
    }),
    ...(spec.role === 'collector' && logstashVariables(spec)),
    ...(postgresVariable && { [postgresVariable]: postgresUrl(name) }),
    ...(redisVariable && { [redisVariable]: redisUrls(redisNodesOf(workload)) }),
    ...Object.fromEntries(spec.deploy?.secrets?.map(given) ?? []),
  };
}
