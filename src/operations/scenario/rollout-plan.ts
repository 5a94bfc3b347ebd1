import { dirname, resolve } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { SimulationPlan } from '../../verification/simulate/index.ts';
import { loadTopology, type ProcessSpec, type Topology } from '../topology/index.ts';
import { planSimulation } from './plan.ts';

/**
 * Plans a rollout: the current config's processes start with the older release's programs, and are then
 * replaced by the current ones. The gateway, `command` services, and services that only one release has, run
 * unchanged throughout.
 */
export async function rolloutPlanOf(
  options: Parameters<typeof planSimulation>[0],
  dataFolder: string,
  olderConfig: string,
): Promise<SimulationPlan> {
  const older = await olderServices(olderConfig, options.systems);
  const predecessorOf = (spec: ProcessSpec): ProcessSpec | undefined =>
    isHoldfastService(spec) ? older.find(({ service }) => service === spec.service) : undefined;

  const replaced = new Set<string>();
  const withRemoved = (topology: Topology): Topology => {
    const { processes } = topology;
    const removed = older.filter(({ service }) => !processes.some((spec) => spec.service === service));
    return { ...topology, processes: [...processes, ...removed.map((spec) => ({ ...spec, port: 0 }))] };
  };
  const withOldPrograms = (topology: Topology): Topology => {
    const processes = topology.processes.map((spec) => {
      const old = predecessorOf(spec);
      if (old === undefined) return spec;
      replaced.add(spec.instance);
      return { ...spec, main: old.main, program: old.program, args: old.args, env: old.env };
    });
    return withRemoved({ ...topology, processes });
  };

  const before = await planSimulation(options, dataFolder, withOldPrograms);
  const after = await planSimulation(options, dataFolder, withRemoved);
  const successors = after.programs.filter(({ instance }) => replaced.has(instance));
  if (successors.length === 0)
    throw new HoldfastError('failed_precondition', 'The two releases have no Holdfast service in common.');

  // A relative path, such as that of a folder of migrations, must lead to the old release's files.
  const workingFolder = dirname(olderConfig);
  const programs = before.programs.map((program) =>
    older.some(({ service }) => service === program.service) ? { ...program, workingFolder } : program,
  );
  return { ...before, programs, successors };
}

const isHoldfastService = ({ role, program }: ProcessSpec): boolean =>
  role === 'service' && program?.command === undefined;

/** The instances of a config's services, with the absolute paths of their modules. */
async function olderServices(
  config: string,
  systems: readonly string[] | undefined,
): Promise<ProcessSpec[]> {
  const folder = dirname(config);
  const loaded = await loadTopology(config, { systems, from: folder });
  if (!loaded.ok)
    throw new HoldfastError(
      'failed_precondition',
      `The old release cannot be loaded. ${loaded.lines.join('\n')}`,
    );

  return loaded.topology.processes.filter(isHoldfastService).map((spec) => {
    const module = spec.program?.module;
    return module === undefined
      ? spec
      : { ...spec, program: { ...spec.program, module: resolve(folder, module) } };
  });
}
