import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import type { ServiceContext } from '../../../application/service/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { FrontPageSettings, ProcessStatusRow } from '../../../operations/control/index.ts';
import type {
  Experiment,
  ExperimentCode,
  ExperimentPicture,
  Showcase,
  StepBlocker,
  StepObservation,
} from '../../../operations/topology/index.ts';
import type { DrillEventFeed } from '../drill-feed.ts';
import type { ConsoleBackend } from '../platform.ts';
import { experimentContextOf, type LocalTopology } from './context.ts';
import { ExchangeRecorder } from './exchanges.ts';
import { ExperimentFaults } from './experiment-faults.ts';
import { healEverything } from './heal.ts';
import { DrillRefusedError, type HeldDrill } from './held-drill.ts';
import { limits } from './limits.ts';
import { machineTimeMs } from './message-feed.ts';
import { withUnknownFacts } from './moments.ts';
import {
  obstaclesAmong,
  type ProcessWithFaults,
  processViewOf,
  withFaults,
  withLinkFault,
} from './process-faults.ts';
import { ExperimentRecorder } from './recorder.ts';
import { replayOf } from './replay.ts';
import { blockerOfStep } from './step-blocker.ts';
import type { ActionOutcome, ActionView, ExperimentFrame, Replay } from './wire.ts';

export interface ExperimentSessionOptions extends LocalTopology, Pick<ServiceContext, 'log'> {
  readonly platform: ConsoleBackend;
  readonly drill: HeldDrill;
  readonly drills: Pick<DrillEventFeed, 'running'>;
}

/** A step, a button of free play, or "Heal everything". */
interface Action {
  readonly label: string;
  readonly keyRow?: string | undefined;
  run(): Promise<string | StepObservation>;
}

type ActionResult = string | StepObservation | { readonly blocker: StepBlocker };

const emptyPicture: ExperimentPicture = { rows: [], links: [], caption: '' };

/** An experiment for as long as one page shows it. */
export class ExperimentSession {
  readonly id = randomUUID();
  readonly system: string;
  readonly #services: readonly string[];
  readonly #options: ExperimentSessionOptions;
  readonly #pageGone = new AbortController();
  readonly #exchanges = new ExchangeRecorder((box, event) => this.#recorder.addOwn(box, event));
  readonly #faults: ExperimentFaults;
  readonly #experiment: Experiment;
  readonly #heal: Action;
  /** An action's id is its position. */
  readonly #actions: readonly Action[];
  readonly #outcomes = new Map<Action, ActionOutcome>();
  readonly #runCounts = new Map<Action, number>();
  readonly #recorder: ExperimentRecorder<Action>;
  /** Actions run one after another. Each new one tells the earlier ones to stop waiting. */
  #queue: Promise<unknown> = Promise.resolve();
  #newest = new AbortController();
  #running = this.#newest;
  #lastAction: Action | undefined;
  #picture = emptyPicture;
  #processes: readonly ProcessStatusRow[] = [];
  #problem: string | undefined;

  constructor(
    { name, services }: FrontPageSettings['systems'][number],
    lesson: Pick<Showcase, 'createExperiment'>,
    options: ExperimentSessionOptions,
  ) {
    const { signal } = this.#pageGone;
    this.system = name;
    this.#services = [...services, 'gateway'];
    this.#options = options;
    this.#faults = new ExperimentFaults(name, options.drill);
    this.#recorder = new ExperimentRecorder({
      clusterKey: options.clusterKey,
      signal,
      clientStates: () => this.#clientStates(),
    });

    const context = experimentContextOf(options, {
      signal,
      faults: this.#faults,
      exchanges: this.#exchanges,
      interruption: () => AbortSignal.any([signal, this.#running.signal]),
      act: (action, target) =>
        this.#recorder.intervene(action, target, () => this.#faults.act(action, target)),
      present: () => this.#recorder.states.momentAmong(this.#processes),
      note: (box, text) => this.#recorder.addOwn(box, { type: 'note', text }),
    });
    this.#experiment = lesson.createExperiment(context);
    this.#heal = { label: 'Heal everything', run: () => this.#healEverything() };

    const { steps, controls } = this.#experiment;
    this.#actions = [this.#heal, ...steps, ...Object.values(controls).flat()];
  }

  get code(): ExperimentCode | undefined {
    return this.#experiment.code;
  }

  /** Sends frames until `end` is called, and then undoes what the experiment has broken and created. */
  async follow(send: (frame: ExperimentFrame) => void): Promise<void> {
    try {
      while (!this.#pageGone.signal.aborted) {
        send(await this.#frame());
        await setTimeout(limits.observePauseMs);
      }
    } finally {
      this.end();
      await this.#queue;
      await this.#faults.undo();
      await this.#experiment.close?.();
    }
  }

  end(): void {
    this.#pageGone.abort();
  }

  /** Throws `not_found` for an unknown id. */
  actionOf(id: string): Action {
    const action = this.#actions.find((each) => this.#idOf(each) === id);
    if (action === undefined) throw new HoldfastError('not_found', 'This experiment has no such action.');
    return action;
  }

  /** Healing does not wait for its turn, because the running action could be waiting for a paused process. */
  run(action: Action): Promise<ActionOutcome> {
    if (this.#outcomes.get(action)?.state === 'running') {
      throw new HoldfastError('failed_precondition', 'That action is still running.');
    }
    const interruption = new AbortController();
    this.#newest.abort();
    this.#newest = interruption;
    this.#lastAction = action;
    this.#outcomes.set(action, { state: 'running', text: '' });
    this.#runCounts.set(action, (this.#runCounts.get(action) ?? 0) + 1);

    const turn = action === this.#heal ? Promise.resolve() : this.#queue;
    const outcome = turn.then(() => this.#perform(action, interruption));
    this.#queue = Promise.all([this.#queue, outcome]).then(() => {});
    return outcome;
  }

  replayOf(action: Action): Replay {
    const recording = this.#recorder.recordingOf(action);
    if (recording === undefined) throw new HoldfastError('not_found', 'That action has not run yet.');

    return replayOf({
      recording,
      boxes: this.#picture.rows.flat().map(({ name }) => name),
      processes: this.#processes,
      gaps: this.#recorder.gaps,
      nowMs: machineTimeMs(),
      keyRow: action.keyRow,
      routineCalls: this.#experiment.routineCalls,
      recall: (moment) => this.#experiment.recall?.(moment) ?? withUnknownFacts(this.#picture),
    });
  }

  /** It never rejects. */
  async #perform(action: Action, interruption: AbortController): Promise<ActionOutcome> {
    const step = this.#stepNumberOf(action);
    if (action !== this.#heal) {
      this.#running = interruption;
      this.#faults.runningStep = step;
    }
    const recording = this.#recorder.begin(action, this.#processes);

    const result = await this.#options.drill
      .during(async (): Promise<ActionResult> => {
        this.#pageGone.signal.throwIfAborted();
        const blocker = action === this.#heal ? undefined : await this.#blockerOf(step);
        return blocker === undefined ? action.run() : { blocker };
      })
      .catch((error: unknown): ActionResult => {
        const text = messageOf(error);
        return error instanceof DrillRefusedError ? { blocker: { text } } : { text, isAsExpected: false };
      });
    recording.end(machineTimeMs() + limits.replayTailMs);

    const outcome = await this.#outcomeOf(result, step);
    if (outcome.state === 'blocked') this.#recorder.discard(action);
    this.#outcomes.set(action, outcome);
    return outcome;
  }

  /** An operator's drill would spoil the action's result, and the action might spoil the drill's verdict. */
  async #blockerOf(step: number | undefined): Promise<StepBlocker | undefined> {
    const { running } = this.#options.drills;
    if (running !== undefined) return { text: `The drill ${running} is running. Wait until it is over.` };
    return step === undefined ? undefined : blockerOfStep(this.#experiment.steps, step);
  }

  async #outcomeOf(result: ActionResult, step: number | undefined): Promise<ActionOutcome> {
    if (typeof result !== 'object' || result === null) return { state: 'done', text: result };

    if ('blocker' in result) {
      const { text, pressFirst } = result.blocker;
      if (pressFirst !== undefined) return { state: 'blocked', text, pressFirst };
      return { state: 'blocked', text, obstacles: await this.#readObstacles(undefined) };
    }

    if (result.isAsExpected) return { state: 'done', text: result.text, isConfirmed: true };
    return { state: 'failed', text: result.text, obstacles: await this.#readObstacles(step) };
  }

  /** With the number of a step, it leaves out the faults that this step is meant to run with. */
  async #readObstacles(step: number | undefined): Promise<string[]> {
    const rows = await this.#readProcesses().catch(() => []);
    const unintended = step === undefined ? rows : this.#faults.unintendedIn(step, rows);
    return obstaclesAmong(unintended.map((row) => processViewOf(row, this.#processes)));
  }

  async #healEverything(): Promise<string> {
    const sentence = await healEverything(this.#options.platform, this.#options.clusterKey);
    this.#faults.noteHealing();
    await this.#experiment.heal?.();
    return sentence;
  }

  /** It is called from timers too, where an error of a showcase would end the console. */
  #clientStates(): Readonly<Record<string, unknown>> {
    try {
      return JSON.parse(JSON.stringify(this.#experiment.clientStates?.() ?? {}));
    } catch (error) {
      this.#options.log.error({ system: this.system, error });
      return {};
    }
  }

  /** Returns the processes of the system, and the registry if it is not ready. */
  async #readProcesses(): Promise<ProcessWithFaults[]> {
    const { platform, clusterKey } = this.#options;
    this.#processes = (await platform.processes()).processes;

    const boxes = this.#picture.rows.flat().map(({ name }) => name);
    const isShown = ({ service, instance }: ProcessStatusRow): boolean =>
      this.#services.includes(service) || boxes.includes(instance) || boxes.includes(service);
    for (const row of this.#processes.filter(isShown)) this.#recorder.watch(row);

    const rows = this.#processes.filter(
      (row) => isShown(row) || (row.service === 'registry' && row.state !== 'ready'),
    );
    return Promise.all(rows.map((row) => withFaults(row, clusterKey)));
  }

  async #frame(): Promise<ExperimentFrame> {
    const { steps, controls, code } = this.#experiment;
    const groups = Object.entries(controls);

    // The outcomes are read first, so that the picture is never older than a sentence beside it.
    const actions = {
      steps: steps.map((step) => ({ ...this.#viewOf(step), expectation: step.expectation })),
      controls: Object.fromEntries(
        groups.map(([name, list]) => [name, list.map((each) => this.#viewOf(each))]),
      ),
      heal: this.#viewOf(this.#heal),
      lastActionId: this.#lastAction && this.#idOf(this.#lastAction),
    };
    await this.#observe();
    this.#recorder.noteClients();
    const rows = await this.#readProcesses();

    return {
      sessionId: this.id,
      ...actions,
      picture: { ...this.#picture, links: this.#picture.links.map((link) => withLinkFault(link, rows)) },
      processes: rows.map((row) => processViewOf(row, this.#processes)),
      exchanges: this.#exchanges.latest,
      hasCode: code !== undefined,
      problem: this.#problem,
      runningDrill: this.#options.drills.running,
    };
  }

  async #observe(): Promise<void> {
    try {
      this.#picture = await this.#experiment.observe();
      this.#problem = undefined;
    } catch (error) {
      const problem = `The picture is not current, because it cannot be drawn: ${messageOf(error)}`;
      if (this.#problem === undefined) this.#options.log.error({ system: this.system, error });
      this.#problem = problem;
    }
  }

  #viewOf(action: Action): ActionView {
    return {
      id: this.#idOf(action),
      label: action.label,
      outcome: this.#outcomes.get(action),
      runCount: this.#runCounts.get(action) ?? 0,
      replayRevision: this.#recorder.recordingOf(action)?.revisionAt(machineTimeMs()),
    };
  }

  /** Counts from 1. Undefined for an action that is not a step. */
  #stepNumberOf(action: Action): number | undefined {
    const steps: readonly Action[] = this.#experiment.steps;
    return steps.includes(action) ? steps.indexOf(action) + 1 : undefined;
  }

  #idOf(action: Action): string {
    return String(this.#actions.indexOf(action));
  }
}

const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : describeError(error);
