import { ReplayIdTranslator } from '../calls/aliases.ts';
import type { ExecutedCall, SimulatedCall } from '../calls/call.ts';
import { extractTokensAndCodes } from '../calls/secrets.ts';
import type { SimulationRun } from '../run.ts';
import type { RowsByTable } from '../tables/store.ts';
import { limits } from './limits.ts';
import {
  columnValueLookupKeysOf,
  externalEffectsOf,
  subtractTableRows,
  type TrialObservation,
} from './observation.ts';
import { deadlinesByColumn } from './timers.ts';
import type { TimerDrivenWriteTracker } from './timing.ts';
import { ExplorationTrial } from './trial.ts';

export type TrialScript = (trial: ExplorationTrial) => Promise<unknown>;

/** The state of a system before its first call. */
export interface InitialSystemState {
  readonly given: unknown;
  readonly tables: RowsByTable;
}

/** A running system that has executed some calls. Its methods run in the client's simulated process. */
export class ExplorationSession {
  readonly run: SimulationRun;
  readonly aliases = new ReplayIdTranslator();
  readonly history: ExecutedCall[] = [];
  /**
   * Whether no trial has run yet, so that the services' in-memory state is still the one that the history of
   * calls produced.
   */
  isPristine = true;
  readonly #timing: TimerDrivenWriteTracker;
  #tables: RowsByTable = {};
  #oldValues: ReadonlySet<string> = new Set();
  #restorers: (() => Promise<boolean>)[] | undefined;
  #isDirty = false;
  /** The time that trials have taken, by the wall clock. */
  #agedMs = 0;

  constructor(run: SimulationRun, timing: TimerDrivenWriteTracker) {
    this.run = run;
    this.#timing = timing;
  }

  /** The rows after the session's calls so far, with generated ids translated back to the recorded ids. */
  get tables(): RowsByTable {
    return this.aliases.toRecorded(this.#tables);
  }

  /**
   * Returns the names of the deadline columns, such as `expires_at`, that still hold a future time after the
   * session's calls so far.
   */
  readonly deadlines = (): string[] => [...deadlinesByColumn(this.run, this.#tables).keys()];

  async begin(recorded: InitialSystemState | undefined): Promise<InitialSystemState> {
    await this.#play((trial) => trial.settle(), false);
    this.#tables = await this.run.snapshot();
    const actual = { given: this.run.simulated.given, tables: this.#tables };
    this.aliases.learn(recorded, actual);
    return recorded ?? actual;
  }

  /** Runs a call and appends it to the history. `recorded` is its result in an earlier session. */
  async advance(call: SimulatedCall, recorded?: ExecutedCall): Promise<ExecutedCall> {
    const { mails } = this.run.simulated;
    const mailCount = mails().length;
    const { replies, outside } = await this.#play((trial) => trial.call(call), false);

    const tables = await this.run.snapshot();
    const bodies = outside.map(({ body }) => ({ body }));
    const sent = mails().slice(mailCount);
    const secrets = extractTokensAndCodes([...bodies, ...sent.map(({ text, html }) => text || html)]);
    const issued = [...this.run.externals.values()].flatMap(({ accepted, responses }) =>
      accepted.map((request) => ({ path: request.path, body: responses.get(request) })),
    );
    const written = { ...subtractTableRows(tables, this.#tables), secrets, outside: bodies, issued };
    const result = { reply: replies[0] ?? { status: 0 }, written };
    this.#tables = tables;
    this.#restorers = undefined;

    if (recorded) this.aliases.learn({ reply: recorded.reply, written: recorded.written }, result);
    const step = recorded ?? { call, ...this.aliases.toRecorded(result) };
    this.history.push(step);
    return step;
  }

  /** Restores the tables to their state after the history. Resolves to false if a new session is needed. */
  async rewind(): Promise<boolean> {
    if (this.#agedMs > limits.sessionMsMax) return false;
    for (const restore of this.#isDirty ? (this.#restorers ?? []) : [])
      if (!(await restore())) return false;
    this.#isDirty = false;
    return true;
  }

  async observe(script: TrialScript, isCareful: boolean): Promise<TrialObservation> {
    const { run, aliases } = this;
    await this.#checkpoint();
    const startMs = Date.now();
    const { epochMs } = run.world.universe;
    const { writeCount } = run.world;
    this.isPristine = false;

    const { trial, replies, outside } = await this.#play(script, isCareful);
    this.#isDirty = run.world.writeCount !== writeCount || trial.points.length > 0;
    const tables = this.#isDirty ? await run.snapshot() : this.#tables;
    const timers = await run.timers();
    const hasSkippedTime = run.world.universe.epochMs !== epochMs;
    this.#agedMs += hasSkippedTime ? Infinity : Date.now() - startMs;

    const added = subtractTableRows(tables, this.#tables);
    const removed = subtractTableRows(this.#tables, tables);
    return {
      ...aliases.toRecorded({ replies, added, removed, outside }),
      points: trial.points,
      struck: trial.struck,
      unfinished: trial.unfinished,
      oldValues: this.#oldValues,
      story: [...run.world.story],
      timers,
      durationMs: Date.now() - startMs,
      epochMs,
      hasSkippedTime,
      aliases,
    };
  }

  async #checkpoint(): Promise<void> {
    if (this.#restorers !== undefined) return;
    this.#restorers = [];
    for (const store of this.run.stores) this.#restorers.push(await store.checkpoint());
    this.#oldValues = columnValueLookupKeysOf(this.tables);
  }

  async #play(
    script: TrialScript,
    isCareful: boolean,
  ): Promise<Pick<TrialObservation, 'replies' | 'outside'> & { readonly trial: ExplorationTrial }> {
    const { run, aliases } = this;
    const timing = this.#timing;
    run.world.story.length = 0;
    for (const server of run.externals.values()) server.accepted.length = 0;

    const quietMs = timing.quietMs(isCareful);
    const trial = new ExplorationTrial(run, { aliases, quietMs, isNoise: timing.isNoise });
    await script(trial);
    const replies = await Promise.all(trial.replies);
    run.world.onPoint = undefined;
    timing.noteDeferred(trial.deferredMs);

    const outside = [...run.externals].flatMap(([origin, server]) =>
      externalEffectsOf(new URL(origin).host, server),
    );
    return { trial, replies, outside };
  }
}
