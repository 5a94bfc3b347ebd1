import { dirname, relative, resolve, sep } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import type { DrillEvent, DrillReport } from '../../operations/control/index.ts';
import type { CommandContext, Topology } from '../../operations/topology/index.ts';
import { DockerCompose } from '../compose/docker.ts';
import { drillClientsEnvVariable } from '../drill/compose/wire.ts';
import { limits } from '../drill/limits.ts';
import {
  chooseDrills,
  type PlannedDrill,
  parsePartitionTargets,
  planAllDrills,
  runnableDrills,
} from '../drill/plan.ts';
import { writeDrillReport } from '../drill/report.ts';
import { type DrillOutcome, runDrill } from '../drill/run.ts';
import type { DrilledProcess, FaultInjectionBackend } from '../drill/target.ts';
import { formatDrillVerdict } from '../drill/verdict.ts';
import {
  type CliCommandHandler,
  type CommandInvocation,
  commandError,
  exitCodes,
  UsageError,
} from '../invocation.ts';
import { requireProject } from '../project.ts';
import { formatPlainTable } from '../terminal/table.ts';
import { runInterruptibly } from '../up/driver/signals.ts';
import { requireRunningSupervisor, supervisorNotRunningText } from '../up/not-running.ts';
import { displayPath } from '../workspace.ts';
import { commandContext } from './context.ts';

/** Where drills run: under `up`, or on a Compose stack. */
interface Site {
  readonly client: FaultInjectionBackend;
  readonly rows: readonly DrilledProcess[];
  readonly planned: readonly PlannedDrill[];
}

/** `holdfast drill`, `holdfast drill <name>|all [system]`, `holdfast drill stop`. */
export const runDrillCommand: CliCommandHandler = async (invocation) => {
  const { args, options, environment, dataFolder } = invocation;
  const [name, systemName] = args;
  if (name === 'stop') return stop(invocation);

  const project = await requireProject(invocation);
  const topology = await withScenario(project.topology, invocation);
  if (environment[drillClientsEnvVariable]) {
    await (await import('../drill/compose/serve-clients.ts')).serveDrillClients(invocation, topology);
    return exitCodes.fine;
  }

  if (name === undefined) return list(invocation, topology);
  try {
    const planned = chooseDrills(topology, name, systemName);
    const { context, found } = await commandContext(topology, invocation);
    const runAt = (site: Site): Promise<number> =>
      runInterruptibly(environment, (interrupted) => runAll(invocation, context, site, interrupted));

    if (options.compose === true) {
      const { openComposeDrillStack } = await import('../drill/compose/stack.ts');
      const home = dirname(project.configFile);
      const compose = new DockerCompose(home, environment, { ignoresCtrlC: true });
      const stack = await openComposeDrillStack(
        compose,
        topology,
        planned,
        scenarioInImage(invocation, home),
      );
      return await runAt(stack).finally(stack.close);
    }

    if (found.kind !== 'running') throw commandError(supervisorNotRunningText(found, dataFolder));
    const rows = found.list.processes;
    return await runAt({ client: found.client, rows, planned: runnableDrills(planned, rows) });
  } catch (error) {
    const isUsage = error instanceof HoldfastError && error.code === 'invalid_argument';
    throw isUsage ? new UsageError(error.message) : error;
  }
};

/** Applies `--scenario`, which replaces the drill clients (the load generators) of every system. */
async function withScenario(topology: Topology, { options, folder }: CommandInvocation): Promise<Topology> {
  if (options.scenario === undefined) return topology;
  const { scenarioFromFile } = await import('../../operations/scenario/index.ts');
  const scenario = scenarioFromFile(resolve(folder, options.scenario));
  const systems = topology.systems.map((system) => ({ ...system, scenario, drill: undefined }));
  return { ...topology, systems };
}

/**
 * Returns `--scenario` with a path relative to the project, which is also valid in the image's working
 * folder.
 */
function scenarioInImage({ options, folder }: CommandInvocation, home: string): string[] {
  if (options.scenario === undefined) return [];
  return ['--scenario', relative(home, resolve(folder, options.scenario)).replaceAll(sep, '/')];
}

async function stop({ options, dataFolder, out }: CommandInvocation): Promise<number> {
  if (options.compose === true)
    throw new UsageError('A drill on a Compose stack is stopped with Ctrl-C, in its own terminal.');
  const { client } = await requireRunningSupervisor(dataFolder);
  const { stopped, healed } = await client.drills.stop();
  const text = stopped && `The drill ${stopped.drill} of ${stopped.system} is stopped`;
  if (!healed) throw commandError(`${text}, but not all are ready again. See: npx holdfast ps`);
  out.line(text ? `${text}, and all faults are removed.` : 'No drill is running.');
  return exitCodes.fine;
}

function list({ out, options }: CommandInvocation, topology: Topology): number {
  const all = planAllDrills(topology).filter(({ drill }) => drill.isPortable || options.compose !== true);
  const command = `npx holdfast drill${options.compose === true ? ' --compose' : ''}`;
  const rows = [...Map.groupBy(all, ({ drill }) => drill.name)].map(([name, same]) => {
    return [name, same.map(({ system }) => system.name).join(', '), same[0]?.drill.summary ?? ''];
  });
  out.lines(formatPlainTable(out, 'drill,systems,what happens', rows));
  out.line();
  out.line(`Start one with: ${command} <drill> [system]. All of them: ${command} all`);
  return exitCodes.fine;
}

async function runAll(
  invocation: CommandInvocation,
  context: CommandContext,
  { client, rows, planned }: Site,
  interrupted: AbortSignal,
): Promise<number> {
  const { out, err, options } = invocation;
  const cut = parsePartitionTargets(options.cut, planned, rows);
  err.lines([...new Set(planned.flatMap(({ system }) => system.drill?.notice ?? []))]);

  const reports: DrillReport[] = [];
  try {
    for (const { drill, system } of planned) {
      let page: string | undefined;
      const end = await runDrill({
        // A custom partition may leave no instance that can serve requests.
        drill: cut.length === 0 ? drill : { ...drill, isSpared: false },
        system,
        client,
        context,
        rows,
        stepMaxMs: limits.stepMaxMs + (options.compose === true ? limits.containerHealthyMaxMs : 0),
        cut,
        interrupted,
        onEvent: (event) => show(invocation, drill.summary, event),
        keep: async (report) => {
          try {
            page = await writeDrillReport(context.dataFolder, report);
          } catch (error) {
            err.line(`The report cannot be written: ${describeError(error)}`);
          }
        },
      });
      if (end.kind !== 'judged') {
        err.line(unjudgedText(end, options.compose === true ? 'docker compose ps -a' : 'npx holdfast ps'));
        if (end.leftBehind !== undefined)
          err.line(`The test data of the drill may not have been removed: ${end.leftBehind}`);
        return exitCodes.failed;
      }
      reports.push(end.report);
      if (options.json !== true) {
        out.lines(formatDrillVerdict(out, end.report));
        if (page !== undefined) out.line(`    Report: ${displayPath(page, invocation.folder)}`);
      }
    }
  } finally {
    // The summary is printed even if the next drill cannot start.
    if (options.json !== true && planned.length > 1 && reports.length > 0)
      summarise(invocation, planned, reports);
  }
  return reports.every(({ ok }) => ok) ? exitCodes.fine : exitCodes.failed;
}

function unjudgedText(end: Exclude<DrillOutcome, { readonly kind: 'judged' }>, ps: string): string {
  if (end.kind === 'lost')
    return 'Another user has stopped the drill, or holdfast up has ended: no verdict.';
  const state = end.healed ? 'All faults are removed.' : `Not all are ready again: ${ps} shows which.`;
  return `${state} There is no verdict.`;
}

/** Reports the drills in planned order. If a drill ends without a verdict, no further drill starts. */
function summarise(
  { out }: CommandInvocation,
  planned: readonly PlannedDrill[],
  reports: readonly DrillReport[],
): void {
  const failed = reports.filter(({ ok }) => !ok);
  out.line();
  out.line(`${reports.length - failed.length} of ${planned.length} drills passed.`);
  for (const { drill, system } of failed) out.line(`  failed: ${drill} of ${system}`);
  for (const { drill, system } of planned.slice(reports.length))
    out.line(`  no verdict: ${drill.name} of ${system.name}`);
}

function show({ out, options }: CommandInvocation, summary: string, event: DrillEvent): void {
  if (options.json === true) out.exact(JSON.stringify(event));
  else if (event.type === 'begun') out.line(`${out.bold(`${event.drill} of ${event.system}`)}: ${summary}`);
  else if (event.type === 'broken' || event.type === 'healed') out.line(`    ${event.text}`);
}
