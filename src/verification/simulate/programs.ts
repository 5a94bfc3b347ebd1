import type { Api } from '../../application/api/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  type ProcessEnvironment,
  type ServiceFiles,
  type VirtualProcess,
  virtualEpochMs,
} from '../virtual-node/index.ts';
import type { HttpOperationWithSchema, SimulatedCallSource } from './calls/call.ts';
import type { SimulatedDiscovery } from './directory.ts';
import { logSummaryOf } from './programs/log-summary.ts';
import type { DatabaseSchemaSource } from './programs/migration/schema.ts';
import type { NativeCodePolicy } from './programs/native-code.ts';
import { programSiteFinder } from './programs/package-sites.ts';
import { type StandaloneProgram, startStandaloneProgram } from './programs/standalone.ts';
import type { UntestedPart } from './report/finding.ts';
import { infrastructureProcesses } from './traffic.ts';
import type { SimulationRunContext } from './world.ts';

/** One process of the simulated system. It reports its state to its parent, as under `holdfast up`. */
export interface SimulatedProgram {
  readonly service: string;
  readonly instance: string;
  readonly port: number;
  readonly env: ProcessEnvironment;
  readonly args?: readonly string[] | undefined;
  readonly workingFolder?: string | undefined;
  /** Set for a program that does not use Holdfast, and so does not report its state. */
  readonly standalone?: StandaloneProgram | undefined;
  /** Runs in the simulated process, at each of its starts. */
  main(directory: SimulatedDiscovery): Promise<unknown>;
}

export interface StartedServer {
  /** A URL for PostgreSQL, and the path of a socket for Redis. */
  readonly address: string;
  stop(): Promise<void>;
}

/** What is simulated. */
export interface SimulationPlan {
  readonly programs: readonly SimulatedProgram[];
  /** In a rollout, the new release of the programs that are replaced. */
  readonly successors?: readonly SimulatedProgram[] | undefined;
  readonly clusterKey: string;
  readonly apis: readonly Api[];
  /** The services whose public operations the gateway has routes for. */
  readonly routed: readonly string[];
  /** The services' files are in here. It is emptied after each run. */
  readonly dataFolder: string;
  readonly schemas: readonly DatabaseSchemaSource[];
  /** The calls of a recording, or the operations of OpenAPI documents. */
  readonly calls?: SimulatedCallSource | HttpOperationWithSchema[] | undefined;
  /** The operations of OpenAPI documents that cannot be called, because their description has a mistake. */
  readonly unreadable?: readonly UntestedPart[];
  /**
   * Starts a PostgreSQL or Redis server for this simulation only. Resolves to undefined if the server is not
   * installed.
   */
  startServer(kind: 'postgres' | 'redis'): Promise<StartedServer | undefined>;
}

/** The wall clock at the start of each run. A recording's signatures are valid only at its date. */
export function startTimeOf({ calls = [] }: SimulationPlan): number {
  const recordedAtMs = Array.isArray(calls) ? undefined : calls.recordedAtMs;
  // A whole minute keeps the first trials within one window of a rate limiter.
  return Math.ceil((recordedAtMs ?? virtualEpochMs) / 60_000) * 60_000;
}

/** Starts the programs, and restarts each after a crash. Resolves when all are ready and registered. */
export async function startSimulatedPrograms(
  world: SimulationRunContext,
  programs: readonly SimulatedProgram[],
  directory: SimulatedDiscovery,
  nativeCode: NativeCodePolicy,
  files: ServiceFiles,
): Promise<void> {
  const mainFiles = programs.flatMap(({ standalone }) => standalone?.mainFile ?? []);
  const findSite = programSiteFinder(mainFiles);
  if (mainFiles.length > 0)
    world.universe.siteOnStack = (known) => (world.needsSites ? findSite(known) : undefined);

  for (const { port } of programs) world.universe.network.reserve({ host: 'localhost', port });
  const startOne = (program: SimulatedProgram): Promise<void> =>
    new Promise((ready) => start(world, program, directory, files, ready));

  const registries = programs.filter(({ service }) => service === infrastructureProcesses.registry);
  await Promise.all(registries.map(startOne));

  const others = Map.groupBy(
    programs.filter((each) => !registries.includes(each)),
    ({ service }) => service,
  );
  const starts = [...others.values()].flatMap((instances) =>
    instances[0]?.standalone
      ? startStandaloneProgram(world, instances, directory, nativeCode)
      : instances.map(startOne),
  );
  await Promise.all(starts);
}

function start(
  world: SimulationRunContext,
  program: SimulatedProgram,
  directory: SimulatedDiscovery,
  files: ServiceFiles,
  onFirstReady: (() => void) | undefined,
): void {
  const { instance: name, env, args } = program;
  let isReady = false;
  let lastLine = '';

  const onOutput = (text: string): void => {
    for (const line of process.isAlive ? text.trimEnd().split(/\n(?=\S)/) : []) {
      lastLine = line.replace(/^\d{4}-\S+ \S+ /, '').trim();
      world.tell({ type: 'note', from: name, text: logSummaryOf(lastLine), detail: lastLine });
    }
  };

  const onMessage = (message: unknown): void => {
    const { state, listed } = message as { readonly state?: string; readonly listed?: boolean };
    isReady ||= state === 'ready';
    if (state !== 'ready' || listed === false) return;
    world.restarting.delete(name);
    onFirstReady?.();
  };

  const onExit = (code: number): void => {
    if (process.isTerminating) return;
    // A failed restart is tolerated, because a fault can keep an instance from starting. It is restarted
    // again, as after a crash.
    if (!isReady && onFirstReady === undefined) return;
    const what = isReady ? `exited with code ${code}` : 'cannot start';
    // Report the failure in a later simulation event, because the last lines of the process's log may still
    // be buffered.
    world.scheduler.after(0, () =>
      world.scheduler.fail(new HoldfastError('failed_precondition', `${name} ${what}: ${lastLine}`)),
    );
  };

  const process: VirtualProcess = world.universe.spawn({
    name,
    env: { ...env },
    args,
    workingFolder: program.workingFolder,
    files,
    onOutput,
    onMessage,
    onExit,
  });

  if (program.service !== infrastructureProcesses.registry) world.fallible.add(process);
  const restart = (): void =>
    start(world, world.replacements.get(name) ?? program, directory, files, undefined);
  process.onCrash.add(() => world.restartLater(name, restart));
  process.after(0, () => void program.main(directory));
}
