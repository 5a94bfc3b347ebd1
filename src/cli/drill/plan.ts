import type { ProcessStatusRow, RunningSystemList } from '../../operations/control/index.ts';
import {
  type Clients,
  type DrillContext,
  didYouMean,
  type ResolvedSystem,
  type Topology,
} from '../../operations/topology/index.ts';
import { commandError, UsageError } from '../invocation.ts';
import { suggestName } from '../terminal/text.ts';
import type { Drill } from './drill.ts';
import { drillsFor } from './drills.ts';
import type { DrilledProcess } from './target.ts';

/** A drill on a system. */
export interface PlannedDrill {
  readonly drill: Drill;
  readonly system: ResolvedSystem;
}

/** Pairs every drill with every system that it applies to. */
export function planAllDrills(topology: Topology): readonly PlannedDrill[] {
  return drillableSystems(topology).flatMap((system) =>
    drillsFor(system, topology).map((drill) => ({ drill, system })),
  );
}

/**
 * Gives each system that has a scenario, and no drill clients, clients that run the scenario. In a
 * deployment, `databases` has the URL of each service's database.
 */
export function drillableSystems(
  topology: Topology,
  databases?: Readonly<Record<string, string>>,
): ResolvedSystem[] {
  return topology.systems.map((system) => {
    const { scenario, drill } = system;
    if (scenario === undefined || drill !== undefined) return system;
    const startClients = async (context: DrillContext): Promise<Clients> =>
      (await import('./scenario.ts')).startScenarioDrillClients(scenario, topology, context, databases);
    return { ...system, drill: { clients: async () => ({ startClients }) } };
  });
}

/** Lists the systems and their drills for the console. */
export function listSystemDrills(
  topology: Topology,
  refusal: string | undefined,
  rows: readonly ProcessStatusRow[],
): RunningSystemList {
  const systems = drillableSystems(topology).map((system) => ({
    name: system.name,
    summary: system.summary ?? null,
    services: system.services,
    notice: system.drill?.notice,
    drills: drillsFor(system, topology)
      .filter((drill) => hasEngine(drill, rows))
      .map(({ name, summary }) => ({ name, summary })),
  }));
  return { systems, refusal: refusal ?? null };
}

/** Throws `invalid_argument` for an unknown drill or system. */
export function chooseDrills(
  topology: Topology,
  name: string,
  systemName: string | undefined,
): readonly PlannedDrill[] {
  const all = planAllDrills(topology);
  const names = [...new Set(all.map(({ drill }) => drill.name))];
  const chosen = all.filter(({ drill }) => name === 'all' || drill.name === name);
  if (chosen.length === 0) {
    const guess = didYouMean(name, [...names, 'all', 'stop']);
    throw new UsageError(`There is no drill ${name}.${guess} See: npx holdfast drill`);
  }
  if (systemName === undefined) return chosen;
  const systems = topology.systems.map((system) => system.name);
  if (!systems.includes(systemName))
    throw new UsageError(`There is no system ${systemName}.${suggestName(systemName, systems)}`);
  const there = chosen.filter(({ system }) => system.name === systemName);
  if (there.length > 0) return there;
  const where = chosen.map(({ system }) => system.name).join(', ');
  throw new UsageError(
    name === 'all'
      ? `${systemName} says nothing of drills. See: docs/guides/drills.md`
      : `The drill ${name} is not for ${systemName}, only for ${where}.`,
  );
}

/**
 * Keeps the drills whose system and required database (PostgreSQL or Redis) are running. Throws if none
 * remains.
 */
export function runnableDrills(
  planned: readonly PlannedDrill[],
  rows: readonly ProcessStatusRow[],
): readonly PlannedDrill[] {
  const there = planned.filter(({ system }) =>
    rows.some(({ service }) => system.services.includes(service)),
  );
  const possible = there.filter(({ drill }) => hasEngine(drill, rows));
  if (possible.length > 0) return possible;
  if (there[0] !== undefined)
    throw commandError(
      `The drill ${there[0].drill.name} needs the engines. Start with: npx holdfast up --engines`,
    );
  const name = planned[0]?.system.name;
  throw commandError(`${name} does not run here. Start it with: npx holdfast up ${name}`);
}

/**
 * Parses the services or instances that `--cut` lists. Throws `invalid_argument` unless they are a part of
 * the single system that is to be partitioned.
 */
export function parsePartitionTargets(
  text: string | undefined,
  planned: readonly PlannedDrill[],
  rows: readonly DrilledProcess[],
): readonly string[] {
  if (text === undefined) return [];
  const [one, second] = planned;
  if (one?.drill.name !== 'partition' || second !== undefined) {
    throw new UsageError(
      '--cut is for the partition of one system: npx holdfast drill partition kvs --cut kvs-1',
    );
  }
  const names = text.split(',').map((name) => name.trim());
  const own = rows.filter(({ service }) => one.system.services.includes(service));
  const known = own.flatMap(({ service, instance }) => [service, instance]);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(
      `${one.system.name} has no ${unknown || 'such part'}.${suggestName(unknown, known)}`,
    );
  if (own.every(({ service, instance }) => names.includes(service) || names.includes(instance))) {
    throw new UsageError(`That is all of ${one.system.name}: a partition needs instances on both sides.`);
  }
  return names;
}

function hasEngine({ engine }: Drill, rows: readonly ProcessStatusRow[]): boolean {
  return engine === undefined || rows.some(({ role, service }) => role === 'engine' && service === engine);
}
