import { HoldfastError, must } from '../../../foundation/std/index.ts';
import { planDeployment } from '../../../operations/deploy/index.ts';
import type { Topology } from '../../../operations/topology/index.ts';
import type { DockerCompose } from '../../compose/docker.ts';
import type { PlannedDrill } from '../plan.ts';
import type { DrilledProcess, FaultInjectionBackend } from '../target.ts';
import { createComposeDrillControl, findUnhealthyServices } from './control.ts';
import { RemoteDrillClients } from './remote-clients.ts';

/** A Compose stack that is ready for drills. */
export interface ComposeDrillStack {
  readonly client: FaultInjectionBackend;
  readonly rows: readonly DrilledProcess[];
  /** The drills that it can run, with their clients in a container. */
  readonly planned: readonly PlannedDrill[];
  close(): Promise<void>;
}

const refusal = (text: string): HoldfastError => new HoldfastError('failed_precondition', text);

/**
 * Starts the container of the clients, with `clientArgs` for its `holdfast drill`. Throws a HoldfastError if
 * none of the drills can run now.
 */
export async function openComposeDrillStack(
  compose: DockerCompose,
  topology: Topology,
  chosen: readonly PlannedDrill[],
  clientArgs: readonly string[],
): Promise<ComposeDrillStack> {
  const possible = chosen.filter(({ drill }) => drill.isPortable);
  if (possible.length === 0) {
    const text = `The drill ${chosen[0]?.drill.name} needs the fault injection or timing of holdfast up`;
    throw new HoldfastError('invalid_argument', `${text}. For Compose, see: npx holdfast drill --compose`);
  }

  const names = (await compose.run('config', '--services')).split(/\s+/);
  const rows = topology.processes.filter(({ instance }) => names.includes(instance));
  const services = rows.map(({ service }) => service);
  const there = possible.filter(({ system }) => system.services.some((name) => services.includes(name)));
  const absent =
    there.length === 0 ? possible[0]?.system.name : services.includes('console') ? '' : 'console';
  if (absent)
    throw refusal(`The drill needs ${absent} in the Compose file. See: npx holdfast render compose`);

  const instances = rows.map(({ instance }) => instance);
  const unhealthy = await findUnhealthyServices(compose, instances);
  if (unhealthy.length > 0) {
    const text = `A drill begins when all containers are healthy, and ${unhealthy[0]} is not.`;
    throw refusal(`${text} Start them with: docker compose up -d`);
  }

  const hasScenario = topology.systems.some(({ scenario, drill }) => scenario && !drill);
  const databases = hasScenario ? await databaseUrls(compose, topology, services) : {};
  const [container] = await compose.containers('console');
  const clients = new RemoteDrillClients(compose, `${container?.Project}-drill`, clientArgs);
  await clients.call({ method: 'ping' });

  const planned = there.map(({ drill, system }) => {
    const start = { method: 'start', system: system.name, services, databases } as const;
    return { drill, system: { ...system, drill: clients.drillOf(must(system.drill, 'a drill'), start) } };
  });
  return { client: createComposeDrillControl(compose, rows), rows, planned, close: () => clients.close() };
}

/**
 * Collects the services' database URLs for a scenario, since only a service's own containers have its
 * password.
 */
async function databaseUrls(
  compose: DockerCompose,
  topology: Topology,
  services: readonly string[],
): Promise<Record<string, string>> {
  const urls: Record<string, string> = {};
  for (const { name, spec, postgresVariable } of planDeployment(topology, 'drill').workloads) {
    if (postgresVariable === undefined || spec.role !== 'service' || !services.includes(name)) continue;
    const print = ['holdfast', 'node', '-p', `process.env.${postgresVariable}`];
    urls[name] = (await compose.run('exec', '-T', spec.instance, ...print)).trim();
  }
  return urls;
}
