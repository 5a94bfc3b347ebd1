import { checkpointScratchFiles } from '../../virtual-node/index.ts';
import { ReplayIdTranslator } from '../calls/aliases.ts';
import { extractTokensAndCodes } from '../calls/secrets.ts';
import { bareTableName, type FaultPoint, tablesChangedAt } from '../primitives/points.ts';
import { type CallReply, type ExecutedCall, replyOutcomeOf, type SimulatedCall } from '../run/call.ts';
import type { SimulationRun } from '../run/run.ts';
import type { RowsByTable } from '../stores/tables/store.ts';
import { ExpiringStateDetector } from './expiring-state.ts';
import type { IncidentalKeys } from './incidental-keys.ts';
import { limits } from './limits.ts';
import {
  columnValueLookupKeysOf,
  type ExternalApiEffect,
  externalEffectsOf,
  subtractTableRows,
  type TrialObservation,
} from './observation.ts';
import { deadlinesByColumn } from './timers.ts';
import type { TimerDrivenWriteTracker } from './timing.ts';
import { ExplorationTrial, type TrialSettings } from './trial.ts';

export type TrialScript = (trial: ExplorationTrial) => Promise<unknown>;

/** The state of a system before its first call. */
export interface InitialSystemState {
  readonly given: unknown;
  readonly tables: RowsByTable;
}

type TrialPatience = Pick<TrialSettings, 'isCareful' | 'awaitsWork'>;

interface SessionOrigin {
  readonly epochMs: number;
  readonly moduleCount: number;
  readonly restorers: readonly (() => Promise<boolean>)[];
}

/** A running system that has executed some calls. Its methods run in the client's simulated process. */
export class ExplorationSession {
  readonly run: SimulationRun;
  readonly aliases = new ReplayIdTranslator();
  readonly expiring = new ExpiringStateDetector();
  readonly history: ExecutedCall[] = [];
  /**
   * Whether no trial has run yet, so that the services' in-memory state is still the one that the history of
   * calls produced.
   */
  isPristine = true;
  /** Whether the instances have served an earlier session, and may remember something of it. */
  isWarm = false;
  /** Says which replayed call of the history did not fare as it first did, if any. */
  divergence: string | undefined;
  readonly #timing: TimerDrivenWriteTracker;
  readonly #incidentalKeys: IncidentalKeys;
  #tables: RowsByTable = {};
  #oldValues: ReadonlySet<string> = new Set();
  #restorers: (() => Promise<boolean>)[] | undefined;
  #isDirty = false;
  /** The time that trials have taken, by the wall clock. */
  #agedMs = 0;

  /** The state before the first call, if the instances may serve a further session. */
  #origin: SessionOrigin | undefined;

  constructor(run: SimulationRun, timing: TimerDrivenWriteTracker, incidentalKeys: IncidentalKeys) {
    this.run = run;
    this.#timing = timing;
    this.#incidentalKeys = incidentalKeys;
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
    await this.#play((trial) => trial.settle(), { isCareful: false, awaitsWork: false });
    this.#tables = await this.run.snapshot();
    const actual = { given: this.run.simulated.given, tables: this.#tables };
    this.aliases.learn(recorded, actual);
    return recorded ?? actual;
  }

  /** Makes the present state the one from which `renew` begins. */
  async markOrigin(): Promise<void> {
    await this.#checkpoint();
    const { epochMs, moduleCount } = this.run.world.universe;
    this.#origin = { epochMs, moduleCount, restorers: this.#restorers ?? [] };
  }

  /**
   * Restores the initial tables, and returns a session without calls on the same instances. Its calls get new
   * tokens, of which the instances remember nothing. Resolves to undefined if a restart is needed.
   */
  async renew(): Promise<ExplorationSession | undefined> {
    const { run } = this;
    const origin = this.#origin;
    const isTooOld = run.world.nowMs > limits.warmMsMax || run.world.universe.epochMs !== origin?.epochMs;
    if (origin === undefined || isTooOld || this.#isBloated || run.hasOutgrownStores) return undefined;
    for (const restore of origin.restorers) if (!(await restore())) return undefined;

    const session = new ExplorationSession(run, this.#timing, this.#incidentalKeys);
    session.isWarm = true;
    session.#origin = origin;
    return session;
  }

  /** Runs a call and appends it to the history. `recorded` is its result in an earlier session. */
  async advance(call: SimulatedCall, recorded?: ExecutedCall, isCareful = false): Promise<ExecutedCall> {
    const { mails } = this.run.simulated;
    const mailCount = mails().length;
    const { replies, outside, trial } = await this.#play((each) => each.call(call), {
      isCareful,
      awaitsWork: false,
    });
    this.expiring.learn(call, trial.points);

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
    const outcome = replyOutcomeOf(result.reply);
    if (recorded && outcome !== replyOutcomeOf(recorded.reply))
      this.divergence ??= `the earlier call ${call.operation.name} ended in ${outcome} when it was repeated`;

    const step = recorded ?? { call, ...this.aliases.toRecorded(result) };
    this.history.push(step);
    return step;
  }

  /** Restores the tables to their state after the history. Resolves to false if a new session is needed. */
  async rewind(): Promise<boolean> {
    if (this.#agedMs > limits.sessionMsMax || this.#isBloated) return false;
    for (const restore of this.#isDirty ? (this.#restorers ?? []) : [])
      if (!(await restore())) return false;
    this.#isDirty = false;
    return true;
  }

  async observe(script: TrialScript, patience: TrialPatience): Promise<TrialObservation> {
    const { run, aliases } = this;
    await this.#checkpoint();
    const startMs = Date.now();
    const { epochMs } = run.world.universe;
    const { writeCount } = run.world;
    this.isPristine = false;

    const { trial, replies, outside } = await this.#play(script, patience);
    const hasIdleTransaction = trial.idleTransactions.length > 0;
    this.#isDirty = run.world.writeCount !== writeCount || trial.points.length > 0;
    const tables = this.#isDirty ? await run.snapshot() : this.#tables;
    const timers = await run.timers();
    const hasSkippedTime = run.world.universe.epochMs !== epochMs;
    this.#agedMs += hasSkippedTime || trial.needsRestart ? Infinity : Date.now() - startMs;

    const ownOf = (changes: RowsByTable): RowsByTable =>
      this.#incidentalKeys.omitFrom(withoutPeriodicChanges(changes, trial));
    const added = ownOf(subtractTableRows(tables, this.#tables));
    const removed = ownOf(subtractTableRows(this.#tables, tables));
    const observation = {
      ...aliases.toRecorded({ replies, added, removed, outside }),
      calls: trial.calls,
      responseTimings: trial.responseTimings,
      points: trial.points,
      uncommitted: trial.uncommitted,
      ambiguous: trial.ambiguous,
      intended: trial.intended,
      struck: trial.struck,
      unfinished: trial.unfinished,
      asleepAt: run.applicationTimers.sleeps.abandon(),
      hasIdleTransaction,
      keys: (await run.keys()).filter(({ name }) => !this.#incidentalKeys.has(name)),
      stuckRows: trial.unfinished.length > 0 ? await run.stuckRows() : {},
      oldValues: this.#oldValues,
      story: [...run.world.story],
      timers,
      durationMs: Date.now() - startMs,
      epochMs,
      hasSkippedTime,
      aliases,
    };

    // Work may still release its lock. The instances serve no further trial, so the wait changes none.
    if (trial.struck !== undefined && trial.locks.use.left.length > 0)
      await trial.passTime(limits.settleMsMax);
    return { ...observation, advisoryLocks: trial.locks.use };
  }

  /** Whether crashed instances take up much memory, which only the end of the run frees. */
  get #isBloated(): boolean {
    return (
      this.run.world.universe.moduleCount > limits.moduleGrowthMax * (this.#origin?.moduleCount ?? Infinity)
    );
  }

  async #checkpoint(): Promise<void> {
    if (this.#restorers !== undefined) return;
    this.#restorers = [];
    for (const store of this.run.stores) this.#restorers.push(await store.checkpoint());

    const folders = this.run.plan.programs.map(
      ({ standalone }) => standalone?.scratchFolder ?? this.run.serviceFiles.scratchFolder,
    );
    for (const restore of [...new Set(folders)].map(checkpointScratchFiles)) {
      this.#restorers.push(async () => {
        restore();
        return true;
      });
    }
    this.#oldValues = columnValueLookupKeysOf(this.tables);
  }

  async #play(
    script: TrialScript,
    patience: TrialPatience,
  ): Promise<Pick<TrialObservation, 'replies' | 'outside'> & { readonly trial: ExplorationTrial }> {
    const { run, aliases } = this;
    const timing = this.#timing;
    run.world.story.length = 0;
    for (const server of run.externals.values()) server.accepted.length = 0;

    const trial = new ExplorationTrial(run, {
      aliases,
      incidentalKeys: this.#incidentalKeys,
      timing,
      ...patience,
    });
    const replies = await playToEnd(script, trial);
    run.world.onPoint = undefined;
    run.world.onAdvisoryLock = undefined;
    run.applicationTimers.fired = undefined;
    // The next trial would get that connection from the pool, and write into its transaction.
    trial.needsRestart ||= trial.idleTransactions.length > 0;
    // Restoring the tables releases no lock.
    trial.needsRestart ||= trial.locks.use.left.length > 0;
    if (trial.needsRestart) this.#origin = undefined;

    const outside = [...run.externals].flatMap(([origin, server]) =>
      externalEffectsOf(new URL(origin).host, server),
    );
    return { trial, replies, outside: outside.filter((effect) => !isPeriodicRequest(effect, trial)) };
  }
}

/** Runs a script until its calls and their work have ended, and resolves to the replies. */
async function playToEnd(script: TrialScript, trial: ExplorationTrial): Promise<CallReply[]> {
  const { needsSites, lazyQueries, universe } = trial.run.world;
  const stopWatching = needsSites ? lazyQueries.watch(() => universe.siteOnStack(undefined)) : undefined;
  try {
    await script(trial);
    await trial.awaitWork();
    return await Promise.all(trial.replies);
  } finally {
    stopWatching?.();
  }
}

/** Leaves out the changes to tables that, in this trial, nothing but periodic work has committed to. */
function withoutPeriodicChanges(changes: RowsByTable, trial: ExplorationTrial): RowsByTable {
  const changedAt = (points: readonly FaultPoint[]): Set<string> =>
    new Set(points.filter(({ phase }) => phase === 'after').flatMap(tablesChangedAt));
  const periodic = changedAt(trial.periodic);
  for (const table of changedAt(trial.points)) periodic.delete(table);

  return Object.fromEntries(
    Object.entries(changes).filter(([table]) => !periodic.has(bareTableName(table))),
  );
}

function isPeriodicRequest({ host, request }: ExternalApiEffect, trial: ExplorationTrial): boolean {
  const sends = ({ tables, detail }: FaultPoint): boolean =>
    tables.includes(host) && detail === request.split('?', 1)[0];
  return trial.periodic.some(sends) && !trial.points.some(sends);
}
