import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { ProcessSpec, Topology } from '../topology/index.ts';
import { deploymentDefaults } from './limits.ts';

const registryRedisVariable = 'HOLDFAST_REGISTRY_REDIS_URL';

/** A service or platform server, as Compose and Kubernetes both see it. */
export interface DeploymentWorkload {
  readonly name: string;
  readonly spec: ProcessSpec;
  readonly instances: readonly string[];
  /** Every instance has its own address, so all use the same port. */
  readonly port: number;
  /** Whether its instances are given each other's addresses, which therefore have to be stable. */
  readonly hasPeers: boolean;
  readonly volumeGiB: number | undefined;
  /** The variables that `holdfast run` expects to hold the URLs of PostgreSQL and of Redis. */
  readonly postgresVariable: string | undefined;
  readonly redisVariable: string | undefined;
  /** Undefined for a command without a health path: only its port can be checked. */
  readonly readyPath: string | undefined;
  /** How long after SIGTERM it may be killed. */
  readonly stopGraceS: number;
  /** Its variables besides secrets and its own addresses. */
  readonly env: Readonly<Record<string, string>>;
}

export interface Deployment {
  /** A DNS label: the Compose project, and the Kubernetes namespace. */
  readonly name: string;
  readonly workloads: readonly DeploymentWorkload[];
  /** Whether each service has its own certificate. */
  readonly serviceIdentity: boolean;
}

/** The first instance of each service that would use SQLite if it declares a database. */
export function processesThatMayUseSqlite({ processes }: Topology): ProcessSpec[] {
  return [...Map.groupBy(processes, ({ service }) => service).values()]
    .flatMap((specs) => specs[0] ?? [])
    .filter((spec) => spec.role === 'service' && !hasVariable(spec, 'DATABASE_URL'));
}

/**
 * Plans a deployment. `onSqlite` names the services from `processesThatMayUseSqlite` that declare a database.
 * Throws `failed_precondition`, with one line for each service that cannot run on several machines.
 */
export function planDeployment(
  topology: Topology,
  name: string,
  onSqlite: readonly string[] = [],
): Deployment {
  const groups = [...Map.groupBy(topology.processes, ({ service }) => service).values()];
  const workloads = groups.map((specs) => workloadOf(specs, topology, onSqlite));
  const problems = workloads.flatMap((workload) => problemOf(workload, onSqlite) ?? []);
  if (problems.length > 0) throw new HoldfastError('failed_precondition', problems.join('\n'));
  return { name, workloads, serviceIdentity: topology.network?.serviceIdentity === true };
}

function workloadOf(
  specs: readonly ProcessSpec[],
  topology: Topology,
  onSqlite: readonly string[],
): DeploymentWorkload {
  const spec = must(specs[0], 'an instance');
  const { role, service: name, program } = spec;
  const port = portOf(spec);
  const keepsFiles = role === 'collector' || onSqlite.includes(name) || uses(spec, 'data');
  const volumeGiB = spec.deploy?.volumeGiB ?? (keepsFiles ? deploymentDefaults.volumeGiB : undefined);
  const { auth, routes } = topology.gateway;
  // A gateway stores revoked tokens, and the log of the transactions that it coordinates.
  const isStoringGateway =
    role === 'gateway' && (auth !== undefined || routes.some((route) => route.transaction));
  const engineVariable = (engine: string, isNeeded: boolean, own: string): string | undefined => {
    if (uses(spec, engine)) return `HOLDFAST_${engine.toUpperCase()}`;
    return isNeeded && !hasVariable(spec, own) ? own : undefined;
  };
  const addressOf = (server: ProcessSpec['role']): string | undefined => {
    const found = topology.processes.find((each) => each.role === server);
    return found && `${server}:${portOf(found)}`;
  };
  const [registry, collector, gateway] = [
    addressOf('registry'),
    addressOf('collector'),
    addressOf('gateway'),
  ];
  return {
    name,
    spec,
    instances: specs.map(({ instance }) => instance),
    port,
    hasPeers: uses(spec, 'addresses'),
    volumeGiB,
    postgresVariable: engineVariable('postgres', isStoringGateway, 'DATABASE_URL'),
    redisVariable: engineVariable('redis', role === 'registry', registryRedisVariable),
    readyPath: program?.command === undefined ? '/ready' : program.health,
    stopGraceS: stopGraceSOf(spec),
    env: {
      HOST: '0.0.0.0',
      PORT: String(port),
      // An empty value overrides the image's `DATA_DIR`, so that a write without a volume fails instead of
      // being lost.
      DATA_DIR: volumeGiB === undefined ? '' : '/data',
      HOLDFAST_REGISTRY: registry === undefined ? 'none' : `http://${registry}`,
      ...(collector !== undefined && { HOLDFAST_COLLECTOR: `http://${collector}` }),
      // The gateway is told which systems are deployed, because the image has the config of all of them.
      ...(role === 'gateway' && { HOLDFAST_SYSTEMS: topology.systems.map((system) => system.name).join() }),
      ...(uses(spec, 'gateway') && { HOLDFAST_GATEWAY: gateway ?? '' }),
    },
  };
}

function problemOf(workload: DeploymentWorkload, onSqlite: readonly string[]): string | undefined {
  const { name, spec, instances, volumeGiB, hasPeers } = workload;
  const { instancesMax } = spec.deploy ?? {};
  const count = Math.max(instances.length, instancesMax ?? 1);
  const apart = 'but machines share no files';
  const hasOnlyRedisUrl = hasVariable(spec, 'REDIS_URL') && !hasVariable(spec, registryRedisVariable);
  if (spec.role === 'registry' && hasOnlyRedisUrl) {
    return `The registry does not read REDIS_URL: rename it to ${registryRedisVariable} in the config.`;
  }
  if (count > 1 && onSqlite.includes(name)) {
    const remedy = "Give it env: { DATABASE_URL: '{postgres}' }, or run one instance.";
    return `${count} instances of ${name} would share a SQLite database, ${apart}. ${remedy}`;
  }
  if (count > 1 && uses(spec, 'data')) {
    const remedy = 'Keep that data in a database, or run one instance.';
    return `${count} instances of ${name} would share the folder {data}, ${apart}. ${remedy}`;
  }
  if (instancesMax === undefined) return undefined;
  if (volumeGiB !== undefined || hasPeers) {
    return `${name} has a volume or a fixed list of peers, so it cannot be scaled: remove instancesMax.`;
  }
  return instancesMax < instances.length
    ? `${name} has ${instances.length} instances, more than its instancesMax of ${instancesMax}.`
    : undefined;
}

const portOf = ({ port }: ProcessSpec): number => port || deploymentDefaults.port;

const variablesOf = (spec: ProcessSpec): ProcessSpec['env'] => ({ ...spec.env, ...spec.deploy?.env });

function stopGraceSOf(spec: ProcessSpec): number {
  const overrideS = Math.ceil(Number(variablesOf(spec).HOLDFAST_DRAIN_TIMEOUT_MS) / 1_000) || 0;
  return Math.max(overrideS, deploymentDefaults.drainWaitMaxS) + deploymentDefaults.closingS;
}

function uses(spec: ProcessSpec, placeholder: string): boolean {
  return Object.values(variablesOf(spec)).some((value) => value.includes(`{${placeholder}}`));
}

function hasVariable(spec: ProcessSpec, name: string): boolean {
  return Boolean(variablesOf(spec)[name]) || spec.deploy?.secrets?.includes(name) === true;
}
