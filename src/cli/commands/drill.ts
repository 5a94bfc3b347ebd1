import { dirname, relative, resolve, sep } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import type { DrillEvent, DrillReport } from '../../operations/control/index.ts';
import { type CommandContext, loadTopology, type Topology } from '../../operations/topology/index.ts';
import { DockerCompose } from '../compose/docker.ts';
import { clientsVariable } from '../drill/compose/wire.ts';
import { limits } from '../drill/limits.ts';
import { choose, type Planned, planAll, readCut, running } from '../drill/plan.ts';
import { writeReport } from '../drill/report.ts';
import { type DrillEnd, runDrill } from '../drill/run.ts';
import type { DrillControl, DrilledProcess } from '../drill/target.ts';
import { verdictLines } from '../drill/verdict.ts';
import { exitCodes, type Invocation, type RunCommand } from '../invocation.ts';
import { tableLines } from '../terminal/table.ts';
import { findRunning } from '../up/driver/control-client.ts';
import { onStopSignals } from '../up/driver/signals.ts';
import { findWorkspace, noConfigText, shown } from '../workspace.ts';
import { commandContext } from './context.ts';
import { notRunningText } from './not-running.ts';

/** Where drills run: under `up`, or on a Compose stack. */
interface Site {
  readonly client: DrillControl;
  readonly rows: readonly DrilledProcess[];
  readonly planned: readonly Planned[];
}

/** `holdfast drill`, `holdfast drill <name>|all [system]`, `holdfast drill stop`. */
export const run: RunCommand = async (invocation) => {
  const { args, options, folder, err } = invocation;
  const [name, systemName] = args;
  if (name === 'stop') return stop(invocation);
  const workspace = findWorkspace(options, folder);
  if (workspace.configFile === undefined) {
    err.line(noConfigText(workspace, options));
    return exitCodes.failed;
  }
  const loaded = await loadTopology(workspace.configFile, { from: folder });
  if (!loaded.ok) {
    for (const line of loaded.lines) err.line(line);
    return exitCodes.failed;
  }
  const topology = await withScenario(loaded.topology, invocation);
  if (invocation.environment[clientsVariable]) {
    await (await import('../drill/compose/serve-clients.ts')).serveClients(invocation, topology);
    return exitCodes.fine;
  }
  if (name === undefined) return list(invocation, topology);
  try {
    const planned = choose(topology, name, systemName);
    const { context, found } = await commandContext(topology, invocation);
    if (options.compose === true) {
      const { openStack } = await import('../drill/compose/stack.ts');
      const home = dirname(workspace.configFile);
      const compose = new DockerCompose(home, invocation.environment, { ignoresCtrlC: true });
      const stack = await openStack(compose, topology, planned, scenarioInImage(invocation, home));
      return await runAll(invocation, context, stack).finally(stack.close);
    }
    if (found.kind !== 'running')
      throw new HoldfastError('unavailable', notRunningText(found, workspace.dataFolder));
    const rows = found.list.processes;
    return await runAll(invocation, context, {
      client: found.client,
      rows,
      planned: running(planned, rows),
    });
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    err.line(error.message);
    return error.code === 'invalid_argument' ? exitCodes.usage : exitCodes.failed;
  }
};

/** Applies `--scenario`, which replaces the clients of every system. */
async function withScenario(topology: Topology, { options, folder }: Invocation): Promise<Topology> {
  if (options.scenario === undefined) return topology;
  const scenario = (await import('../../operations/scenario/index.ts')).scenarioAt(
    resolve(folder, options.scenario),
  );
  return {
    ...topology,
    systems: topology.systems.map((system) => ({ ...system, scenario, drill: undefined })),
  };
}

/** The image has the project's files at the same paths from its working folder. */
function scenarioInImage({ options, folder }: Invocation, home: string): string[] {
  if (options.scenario === undefined) return [];
  return ['--scenario', relative(home, resolve(folder, options.scenario)).replaceAll(sep, '/')];
}

async function stop({ options, folder, out, err }: Invocation): Promise<number> {
  if (options.compose === true) {
    err.line('A drill on a Compose stack is stopped with Ctrl-C, in its own terminal.');
    return exitCodes.usage;
  }
  const { dataFolder } = findWorkspace(options, folder);
  const found = await findRunning(dataFolder);
  if (found.kind !== 'running') {
    err.line(notRunningText(found, dataFolder));
    return exitCodes.failed;
  }
  const { stopped, healed } = await found.client.drills.stop();
  if (stopped === null) {
    out.line('No drill is running.');
    return exitCodes.fine;
  }
  const text = `The drill ${stopped.drill} of ${stopped.system} is stopped`;
  if (healed) out.line(`${text}, and all faults are removed.`);
  else err.line(`${text}, but not all are ready again. See: npx holdfast ps`);
  return healed ? exitCodes.fine : exitCodes.failed;
}

function list({ out, options }: Invocation, topology: Topology): number {
  const all = planAll(topology).filter(({ drill }) => drill.isPortable || options.compose !== true);
  const command = `npx holdfast drill${options.compose === true ? ' --compose' : ''}`;
  const rows = [...new Set(all.map(({ drill }) => drill.name))].map((name) => {
    const same = all.filter(({ drill }) => drill.name === name);
    const systems = same.map(({ system }) => system.name).join(', ');
    return [{ text: name }, { text: systems }, { text: same[0]?.drill.summary ?? '' }];
  });
  const columns = [{ title: 'drill' }, { title: 'systems' }, { title: 'what happens' }];
  for (const line of tableLines(out, columns, rows)) out.line(line);
  out.line();
  out.line(`Start one with: ${command} <drill> [system]. All of them: ${command} all`);
  return exitCodes.fine;
}

async function runAll(
  invocation: Invocation,
  context: CommandContext,
  { client, rows, planned }: Site,
): Promise<number> {
  const { environment, out, err, options } = invocation;
  const cut = readCut(options.cut, planned, rows);
  const interruption = new AbortController();
  const forget = onStopSignals(
    environment,
    () => interruption.abort(),
    () => process.exit(exitCodes.interrupted),
  );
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
        interrupted: interruption.signal,
        tell: (event) => show(invocation, drill.summary, event),
        keep: async (report) => {
          try {
            page = await writeReport(context.dataFolder, report);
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
        for (const line of verdictLines(out, end.report)) out.line(line);
        if (page !== undefined) out.line(`    Report: ${shown(page, invocation.folder)}`);
      }
    }
  } finally {
    forget();
    // The summary is printed even if the next drill cannot start.
    if (options.json !== true && planned.length > 1 && reports.length > 0)
      summarise(invocation, planned, reports);
  }
  return reports.every(({ ok }) => ok) ? exitCodes.fine : exitCodes.failed;
}

function unjudgedText(end: Exclude<DrillEnd, { readonly kind: 'judged' }>, ps: string): string {
  if (end.kind === 'lost')
    return 'Another user has stopped the drill, or holdfast up has ended: no verdict.';
  const state = end.healed ? 'All faults are removed.' : `Not all are ready again: ${ps} shows which.`;
  return `${state} There is no verdict.`;
}

/** Reports the drills in planned order. After one without a verdict, no further drill starts. */
function summarise(
  { out }: Invocation,
  planned: readonly Planned[],
  reports: readonly DrillReport[],
): void {
  const failed = reports.filter(({ ok }) => !ok);
  out.line();
  out.line(`${reports.length - failed.length} of ${planned.length} drills passed.`);
  for (const { drill, system } of failed) out.line(`  failed: ${drill} of ${system}`);
  for (const { drill, system } of planned.slice(reports.length))
    out.line(`  no verdict: ${drill.name} of ${system.name}`);
}

function show({ out, options }: Invocation, summary: string, event: DrillEvent): void {
  if (options.json === true) out.exact(JSON.stringify(event));
  else if (event.type === 'begun') out.line(`${out.bold(`${event.drill} of ${event.system}`)}: ${summary}`);
  else if (event.type === 'broken' || event.type === 'healed') out.line(`    ${event.text}`);
}
