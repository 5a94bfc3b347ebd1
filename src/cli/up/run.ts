import { flushCompileCache } from 'node:module';
import { dirname } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  type ControlActionRequest,
  type ControlActionResponse,
  consoleTokenOf,
  type ProcessEvent,
  type ProcessList,
  processUrlOf,
  type ShutdownResponse,
} from '../../operations/control/index.ts';
import { databaseEnginesFolder } from '../../operations/engines/index.ts';
import type { ProcessSpec, ShowcaseContext } from '../../operations/topology/index.ts';
import { type LaunchSettings, telemetryVariables } from '../../operations/topology/index.ts';
import { listSystemDrills } from '../drill/plan.ts';
import { exitCodes } from '../invocation.ts';
import { limits } from '../limits.ts';
import { describeSlowStartup, describeStoppedProcesses, supervisorReportText } from './core/describe.ts';
import { isHiddenWhenQuiet } from './core/quiet-output.ts';
import { RepeatedFailures } from './core/repeated-failures.ts';
import { isRoutineStartupLine } from './core/start-noise.ts';
import { isRoutineStopLine } from './core/stop-noise.ts';
import type { SupervisorReport } from './core/supervisor.ts';
import type { DevelopmentMode } from './development.ts';
import { applyActionToProcesses, checkEngineAction } from './driver/act.ts';
import { type SupervisorControlOperations, startControlServer } from './driver/control-server.ts';
import { logsFolderOf, unwritableFolderError } from './driver/data-folder.ts';
import { demoTerminalLines, loadDemoDataOfSystems } from './driver/demos.ts';
import { deregister } from './driver/deregister.ts';
import { startDrill } from './driver/drill-start.ts';
import { DrillCoordinator } from './driver/drills.ts';
import { InstanceEjector } from './driver/ejector.ts';
import { ProcessFleet, stopOrder } from './driver/fleet.ts';
import { OrphanWatchdog } from './driver/guard.ts';
import { FaultInjector } from './driver/injector.ts';
import { CombinedProcessLog } from './driver/log.ts';
import { watchParentProcesses } from './driver/parents.ts';
import {
  maintainSupervisorPidFile,
  type SupervisorPidRecord,
  writeSupervisorPidFile,
} from './driver/run-file.ts';
import { onStopSignals, type StopSignal } from './driver/signals.ts';
import { listenHostOf } from './network.ts';
import { loopback, type UpCommandOptions, whyFaultsAreDisabled } from './options.ts';
import { Restarter } from './restarter.ts';
import { StartupOutput } from './startup-output.ts';

/** One run of `holdfast up`. It wires the components together and decides when to shut down. */
export class TopologyRun {
  readonly #options: UpCommandOptions;
  readonly #record: SupervisorPidRecord;
  readonly #development: DevelopmentMode;
  readonly #log: CombinedProcessLog;
  readonly #failures = new RepeatedFailures();
  readonly #guard = new OrphanWatchdog();
  readonly #fleet: ProcessFleet;
  readonly #drills: DrillCoordinator;
  readonly #restarter: Restarter;
  readonly #ejector: InstanceEjector;
  readonly #startupOutput: StartupOutput;
  readonly #stopped = Promise.withResolvers<ShutdownResponse>();
  #draining = false;
  #killed = false;
  #failed = false;
  /** The console's access token. */
  readonly #token: string;
  readonly #controlKey: string;
  readonly #settings: LaunchSettings;
  #controlPort = 0;
  #events: readonly ProcessEvent[] = [];

  constructor(
    options: UpCommandOptions,
    controlKey: string,
    record: SupervisorPidRecord,
    development: DevelopmentMode,
  ) {
    const { topology, environment, broken, dataFolder } = options;
    const { specs } = development;
    this.#development = development;
    this.#options = options;
    this.#record = record;
    this.#controlKey = controlKey;
    this.#token = environment.CONSOLE_TOKEN || consoleTokenOf(controlKey);
    const instances = specs.map(({ instance }) => instance);
    this.#log = new CombinedProcessLog(options.out, logsFolderOf(dataFolder), instances);
    const addressesOf = (role: ProcessSpec['role']): string[] =>
      specs.filter((spec) => spec.role === role).map(processUrlOf);
    const refusal = whyFaultsAreDisabled(options);
    const clusterKey = environment.CLUSTER_KEY || controlKey;
    this.#settings = {
      host: loopback,
      registries: addressesOf('registry'),
      collector: addressesOf('collector')[0],
      console: () => ({ controlPort: this.#controlPort, controlKey, token: this.#token }),
      clusterKey,
      isProduction: topology.production,
      faults: refusal === undefined,
      broken,
      dataFolder,
      gateway: topology.gateway,
      workingFolder: dirname(options.configFile),
      environment,
    };
    const say = (text: string): void => this.#log.own(text);
    this.#fleet = new ProcessFleet(specs, {
      guard: this.#guard,
      launch: (spec) => {
        const host = listenHostOf(spec, topology.network);
        const environment = this.#restarter.environmentOf(spec);
        return development.launch(spec, { ...this.#settings, host, environment }, say);
      },
      onOutput: (spec, lines) => this.#log.lines(spec.instance, lines, this.#toShow(spec, lines)),
      report: (spec, report, reason) => this.#report(spec, report, reason),
      deregister: (spec, incarnation) =>
        deregister(spec, incarnation, this.#fleet.registry?.spec, clusterKey),
    });
    this.#startupOutput = new StartupOutput(options, {
      fleet: this.#fleet,
      development,
      say,
      consoleAddress: () => this.#consoleAddress(),
      loadDemos: async () => {
        const logins = options.demo ? await this.#runDemos() : [];
        return this.#draining ? undefined : logins;
      },
    });
    this.#ejector = new InstanceEjector(clusterKey);
    const injector = new FaultInjector(clusterKey);
    this.#drills = new DrillCoordinator({ fleet: this.#fleet, injector, refusal, say });
    this.#restarter = new Restarter(options, {
      fleet: this.#fleet,
      settings: this.#settings,
      development,
      say,
    });
  }

  /** Resolves to the exit code when everything has stopped. */
  async run(): Promise<number> {
    const { environment } = this.#options;
    const unwatchSignals = onStopSignals(
      environment,
      (signal) => this.#signalled(signal),
      () => this.#kill(),
    );
    const unwatchParents = watchParentProcesses(environment, () =>
      this.#stop('What started this is gone: stopping.'),
    );
    this.#startupOutput.showBeginning();
    this.#guard.start();
    const started = this.#fleet.start();
    const [closeControl] = await Promise.all([this.#control(), this.#log.ownLogs.load()]);
    await Promise.race([started, this.#stopped.promise]);
    if (!this.#draining && this.#isOnlySlow()) {
      this.#log.own(describeSlowStartup(this.#fleet.rows(), performance.now()));
      await Promise.race([this.#fleet.settled(limits.slowStartMaxMs), this.#stopped.promise]);
    }
    if (!this.#draining) {
      this.#startupOutput.showTable();
      void this.#log.ownLogs.open(telemetryVariables(this.#settings));
      await this.#development.watch(
        this.#fleet,
        (text) => this.#log.own(text),
        () => this.#draining,
      );
    }
    flushCompileCache();

    await this.#stopped.promise;
    unwatchParents();
    unwatchSignals();
    closeControl();
    this.#guard.stop();
    await this.#log.close();
    if (this.#killed) return exitCodes.interrupted;
    return this.#failed ? exitCodes.failed : exitCodes.fine;
  }

  #report(spec: ProcessSpec, report: SupervisorReport, reason: string | undefined): void {
    const isCrash = report.kind === 'ended' && !report.exit.asked;
    // Only the first exit of a crash loop is recorded.
    if (isCrash && report.againInMs === limits.backoffFirstMs)
      this.#remember('died', `${spec.instance} crashed and was restarted`);
    const text = supervisorReportText(spec.instance, report, reason);
    const shown = this.#failures.reportLines(spec.instance, report, text);
    if (report.kind === 'ready' && !this.#startupOutput.isTableShown && report.restarts === 0) {
      this.#startupOutput.showProgress(spec);
      return;
    }

    const level = isCrash || report.kind === 'drain-timeout' ? 'warn' : 'info';
    const isRoutineStop = this.#draining && report.kind === 'stopped' && report.exit.code === 0;
    this.#log.own(text, spec, level, isRoutineStop && !this.#options.verbose ? [] : shown);
    this.#startupOutput.showSuggestionsIfDue();

    // If one service refuses the lab, the others must not stay open on the same data.
    if (this.#options.lab && isCrash && !this.#startupOutput.isTableShown) {
      this.#fail(`${spec.instance} did not start with --lab: stopping.`);
    }
  }

  /** Leaves out the routine lines of the start and of the stop. Log files get all lines. */
  #toShow(spec: ProcessSpec, allLines: readonly string[]): readonly string[] {
    const { verbose, quiet, out } = this.#options;
    if (verbose) return allLines;

    const lines = quiet ? this.#toShowWhenQuiet(spec, allLines) : allLines;
    if (this.#draining) return lines.filter((line) => !isRoutineStopLine(line));

    const options = { collector: this.#settings.collector, keepsPort: !out.terminal };
    const isRoutine = (line: string): boolean => isRoutineStartupLine(line, options);
    const wanted = this.#startupOutput.isTableShown ? lines : lines.filter((line) => !isRoutine(line));
    return this.#failures.outputLines(spec.instance, wanted);
  }

  #toShowWhenQuiet({ service }: ProcessSpec, lines: readonly string[]): readonly string[] {
    const isStarting = !this.#startupOutput.isComplete;
    const isServiceShown = this.#options.shownServices?.includes(service) === true;
    return lines.filter((line) => !isHiddenWhenQuiet(line, { isStarting, isServiceShown }));
  }

  /** Opens the control server after the first process is spawned. No client needs it earlier. */
  async #control(): Promise<() => void> {
    const controlled: SupervisorControlOperations = {
      list: () => this.#list(),
      act: (request, who) => this.#act(request, who),
      down: () => {
        this.#stop('Stopping (holdfast down).');
        return this.#stopped.promise;
      },
      drills: this.#drills,
      systems: () => ({
        ...listSystemDrills(this.#options.topology, this.#drills.refusal, this.#fleet.rows()),
        experiment: this.#drills.experiment,
      }),
      startDrill: async (request) => {
        this.#drills.check();
        return startDrill(request, this.#options);
      },
    };
    try {
      const { server, port } = await startControlServer(this.#controlKey, controlled);
      this.#controlPort = port;
      const withdraw = this.#publish({ ...this.#record, port });
      return () => {
        withdraw();
        server.close();
      };
    } catch (error) {
      this.#fail(`The control server cannot be opened (${describeError(error)}): stopping.`);
      return () => {};
    }
  }

  async #act(
    { action, names }: ControlActionRequest,
    who: 'operator' | 'drill',
  ): Promise<ControlActionResponse> {
    if (this.#draining) throw new HoldfastError('failed_precondition', 'Everything is stopping.');
    const chosen = this.#fleet.named(names);
    for (const { spec } of chosen) checkEngineAction(spec, action);

    // A drill reports its faults by its own events, and an experiment has none.
    const isOfExperiment = who === 'drill' && this.#drills.experiment !== undefined;
    const text = `${action} ${names.join(' ')}${isOfExperiment ? ', by an experiment' : ''}`;
    if (who === 'operator' || isOfExperiment) this.#remember('action', text);

    if (action === 'restart') return this.#restarter.restart(chosen, who);
    if (action === 'eject' || action === 'restore')
      return { results: await this.#ejector.act(chosen, action, this.#fleet) };

    const results = applyActionToProcesses(chosen, action, this.#fleet.registry);
    // What an experiment kills stays down, until another step starts it.
    const staysDown = action === 'kill' && isOfExperiment;
    if (staysDown) for (const member of chosen) member.send('stop');
    return { results: await results };
  }

  /**
   * Publishes the control server's address in the pid file `up.json`, and rewrites the file if it is removed.
   */
  #publish(record: SupervisorPidRecord): () => void {
    const { dataFolder } = this.#options;
    try {
      const written = writeSupervisorPidFile(dataFolder, record);
      if (!written) this.#fail('Another holdfast up took the data folder: stopping.');
    } catch (error) {
      this.#fail(unwritableFolderError(dataFolder, error).message);
    }
    return maintainSupervisorPidFile(dataFolder, record);
  }

  #list(): ProcessList {
    const { id, pid, startedAt, config } = this.#record;
    return {
      id,
      pid,
      startedAt,
      config,
      draining: this.#draining,
      console: this.#consoleAddress(),
      processes: this.#fleet.rows(),
      events: this.#events,
    };
  }

  #remember(kind: ProcessEvent['kind'], text: string): void {
    this.#events = [...this.#events, { atMs: Date.now(), kind, text }].slice(-limits.eventsMax);
  }

  #consoleAddress(): string | null {
    const spec = this.#development.specs.find(({ role }) => role === 'console');
    return spec === undefined ? null : `http://localhost:${spec.port}/?token=${this.#token}`;
  }

  /**
   * Whether the processes that are not ready yet are merely slow and not failing, so that a status table
   * printed now would soon be outdated.
   */
  #isOnlySlow(): boolean {
    const missing = this.#fleet.rows().filter(({ state }) => state !== 'ready');
    return missing.length > 0 && missing.every(({ state, problem }) => state === 'starting' && !problem);
  }

  async #runDemos(): Promise<string[]> {
    const { specs } = this.#development;
    const { topology, dataFolder, engines } = this.#options;
    const context: ShowcaseContext = {
      dataFolder,
      clusterKey: this.#settings.clusterKey,
      addressOf(service) {
        const spec = specs.find((each) => each.service === service);
        if (spec === undefined) throw new HoldfastError('not_found', `There is no ${service} here.`);
        return processUrlOf(spec);
      },
    };

    const hasConsole = this.#consoleAddress() !== null;
    // The console's front page leads into the demos, so a quiet start needs no other address.
    const isDemoSilent = this.#options.quiet && hasConsole;
    const logins = await loadDemoDataOfSystems(topology.systems, {
      ...context,
      // A run with `--engines` records separately that demo data was loaded, because its databases start
      // empty regardless of earlier runs.
      dataFolder: engines ? databaseEnginesFolder(dataFolder) : dataFolder,
      print: (line) => this.#log.own(line, undefined, 'info', isDemoSilent ? [] : [line]),
      reportFailure: (line) => this.#log.own(line),
      isStopping: () => this.#draining,
    });
    if (hasConsole) return logins;
    return [...logins, ...(await demoTerminalLines(topology.systems, context))];
  }

  #signalled(signal: StopSignal): void {
    const { out } = this.#options;
    if (signal !== 'SIGINT') {
      this.#stop(signal === 'SIGHUP' ? 'The terminal is gone: stopping.' : 'Stopping (SIGTERM).');
      return;
    }
    // Starts a new line after the ^C that the terminal has echoed.
    if (out.terminal) out.line();
    const roles = new Set(this.#fleet.members.map(({ spec }) => spec.role));
    const parts = stopOrder
      .filter((role) => roles.has(role))
      .map((role) => (role === 'service' || role === 'engine' ? `${role}s` : role));
    this.#stop(`Stopping: ${parts.join(', then ')}. Ctrl-C again kills at once.`);
  }

  #fail(why: string): void {
    this.#failed = true;
    this.#stop(why);
  }

  #stop(why: string): void {
    if (this.#draining) return;
    this.#draining = true;
    this.#log.own(why);
    this.#development.inspection?.stop();
    const startedMs = performance.now();
    const alive = this.#fleet.rows().filter(({ pid }) => pid !== null).length;
    void this.#fleet.drain().then(() => {
      const done = { stopped: alive, tookMs: performance.now() - startedMs };
      if (!this.#killed) this.#log.own(describeStoppedProcesses(done));
      this.#stopped.resolve(done);
    });
  }

  #kill(): void {
    if (this.#killed) return;
    this.#killed = true;
    this.#log.own('Killing what is left.');
    const startedMs = performance.now();
    void this.#fleet.end().then((stopped) => {
      this.#stopped.resolve({ stopped, tookMs: performance.now() - startedMs });
    });
  }
}
