import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Experiment, ExperimentAction, Showcase } from '../../../operations/topology/index.ts';
import type { ConsoleBackend } from '../platform.ts';
import type { SupervisorControlAddress } from '../settings.ts';
import { experimentContextOf, type LocalTopology } from './context.ts';
import { ExchangeRecorder } from './exchanges.ts';
import { healEverything } from './heal.ts';
import { HeldDrill } from './held-drill.ts';
import { limits } from './limits.ts';
import type { ActionOutcome, ActionView, ExperimentFrame } from './wire.ts';

export interface ExperimentSessionOptions extends LocalTopology {
  readonly platform: ConsoleBackend;
  readonly control: SupervisorControlAddress;
}

/** An experiment for as long as one page shows it. */
export class ExperimentSession {
  readonly id = randomUUID();
  readonly system: string;
  readonly #platform: ConsoleBackend;
  readonly #pageGone = new AbortController();
  readonly #exchanges = new ExchangeRecorder();
  readonly #experiment: Experiment;
  readonly #heal: ExperimentAction;
  /** An action's id is its position. */
  readonly #actions: readonly ExperimentAction[];
  readonly #outcomes = new Map<ExperimentAction, ActionOutcome>();
  readonly #running = new Map<ExperimentAction, Promise<string>>();
  #lastAction: ExperimentAction | undefined;

  constructor(system: string, showcase: Showcase, options: ExperimentSessionOptions) {
    const { signal } = this.#pageGone;
    const drill = new HeldDrill(options.control, system, signal);
    const context = experimentContextOf(options, { signal, drill, exchanges: this.#exchanges });

    this.system = system;
    this.#platform = options.platform;
    this.#experiment = showcase.createExperiment(context);
    this.#heal = { label: 'Heal everything', run: () => healEverything(options.platform) };

    const { steps, controls } = this.#experiment;
    this.#actions = [this.#heal, ...steps, ...Object.values(controls).flat()];
  }

  /** Sends frames until `end` is called, and then removes what the experiment has created. */
  async follow(send: (frame: ExperimentFrame) => void): Promise<void> {
    try {
      while (!this.#pageGone.signal.aborted) {
        send(await this.#frame());
        await setTimeout(limits.observePauseMs);
      }
    } finally {
      this.end();
      await Promise.allSettled(this.#running.values());
      await this.#experiment.close?.();
    }
  }

  end(): void {
    this.#pageGone.abort();
  }

  /** Throws `not_found` for an unknown id. */
  actionOf(id: string): ExperimentAction {
    const action = this.#actions.find((each) => this.#idOf(each) === id);
    if (action === undefined) throw new HoldfastError('not_found', 'This experiment has no such action.');
    return action;
  }

  /** Runs one action at a time. Healing may overlap another, which could be waiting for a process. */
  async run(action: ExperimentAction): Promise<ActionOutcome> {
    const isBusy = action === this.#heal ? this.#running.has(action) : this.#running.size > 0;
    if (isBusy) throw new HoldfastError('failed_precondition', 'Wait until the running action has ended.');

    const work = Promise.resolve().then(() => action.run());
    this.#lastAction = action;
    this.#running.set(action, work);
    this.#outcomes.set(action, { state: 'running', text: '' });

    const outcome = await work.then(
      (text): ActionOutcome => ({ state: 'done', text }),
      (error: Error): ActionOutcome => ({ state: 'failed', text: error.message }),
    );
    this.#outcomes.set(action, outcome);
    this.#running.delete(action);
    return outcome;
  }

  async #frame(): Promise<ExperimentFrame> {
    const { steps, controls } = this.#experiment;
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
    const picture = await this.#experiment.observe();
    const { processes } = await this.#platform.processes();

    return {
      sessionId: this.id,
      ...actions,
      picture,
      processes: processes.map(({ instance, state, pid }) => ({ instance, state, pid })),
      exchanges: this.#exchanges.latest,
    };
  }

  #viewOf(action: ExperimentAction): ActionView {
    return { id: this.#idOf(action), label: action.label, outcome: this.#outcomes.get(action) };
  }

  #idOf(action: ExperimentAction): string {
    return String(this.#actions.indexOf(action));
  }
}
