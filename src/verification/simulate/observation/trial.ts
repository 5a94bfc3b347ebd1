import type { VirtualProcess } from '../../virtual-node/index.ts';
import type { ReplayIdTranslator } from '../calls/aliases.ts';
import {
  describeFaultPoint,
  type FaultPoint,
  tablesUsedAt,
  touchesOnlyPlatformTables,
} from '../primitives/points.ts';
import type { CallReply, SimulatedCall } from '../run/call.ts';
import type { SimulationRun } from '../run/run.ts';
import type { UnfinishedWork } from '../stores/tables/store.ts';
import { AdvisoryLockTracker } from './advisory-locks.ts';
import type { IncidentalKeys } from './incidental-keys.ts';
import { limits } from './limits.ts';
import type { ResponseTiming, VisitedFaultPoint } from './observation.ts';
import { expireTimer, isApplicationTimerCall } from './timers.ts';
import type { TimerDrivenWriteTracker } from './timing.ts';
import { type CallSpan, type IdleTransaction, idleTransactionsOf } from './transactions.ts';

/** The fault to inject at a point. The paused work continues when the promise resolves. */
export type FaultInjector = (
  process: VirtualProcess,
  point: VisitedFaultPoint,
) => Promise<void> | undefined;

export interface TrialSettings {
  readonly aliases: ReplayIdTranslator;
  readonly incidentalKeys: IncidentalKeys;
  readonly timing: TimerDrivenWriteTracker;
  /** Whether to wait for deferred writes, even if none are known. */
  readonly isCareful: boolean;
  /** Whether to wait for the end of background work, even if the calls must follow each other at once. */
  readonly awaitsWork: boolean;
}

/**
 * One trial: it sends calls to a running system, and injects a fault at one fault point. It runs in the
 * client's simulated process.
 */
export class ExplorationTrial {
  readonly run: SimulationRun;
  readonly points: VisitedFaultPoint[] = [];
  readonly uncommitted: VisitedFaultPoint[] = [];
  /** The points of the application's periodic work, and those of them that coincided with a call. */
  readonly periodic: FaultPoint[] = [];
  readonly ambiguous: FaultPoint[] = [];
  readonly calls: SimulatedCall[] = [];
  readonly replies: Promise<CallReply>[] = [];
  /** In the order of `calls`. */
  readonly responseTimings: ResponseTiming[] = [];
  readonly locks: AdvisoryLockTracker;
  intended: VisitedFaultPoint | undefined;
  struck: VisitedFaultPoint | undefined;
  unfinished: readonly UnfinishedWork[] = [];
  /** Set by a trial that leaves the instances unfit for another. */
  needsRestart = false;
  /** How long nothing must have been written for a write's background work to be over. */
  readonly quietMs: number;
  readonly #settings: TrialSettings;
  readonly #spans: CallSpan[] = [];
  readonly #visits = new Map<string, number>();
  #planned: { readonly at: VisitedFaultPoint; readonly disturb: FaultInjector } | undefined;
  #holding: Promise<void> | undefined;
  #awaitedRead: { readonly table: string; readonly onHold: () => void } | undefined;
  #activeMs = 0;
  #isIdle = false;
  /** The first point since the last write that was passed while the system seemed idle. */
  #awakening: FaultPoint | undefined;
  /** In the order in which they were sent. */
  readonly #inFlight: SimulatedCall[] = [];
  /** The run's count of responses when the last call was sent. */
  #responseCount = 0;

  constructor(run: SimulationRun, settings: TrialSettings) {
    this.run = run;
    this.#settings = settings;
    this.quietMs = settings.timing.quietMs(settings.isCareful);
    run.world.onPoint = (process, point) => this.#pass(process, point);

    this.locks = new AdvisoryLockTracker(run.world);
    run.world.onAdvisoryLock = (lock) => {
      // Of two calls in flight, the earlier one is held.
      const call = this.#inFlight.at(-1);
      if (call !== undefined && !call.operation.isTimer) this.locks.noteTaken(lock, call);
    };
  }

  /** How long a stall must last for the application's own pollers to run meanwhile. */
  get stallMs(): number {
    return Math.max(limits.stallMs, this.#settings.timing.pollMs);
  }

  get isCallInFlight(): boolean {
    return this.#inFlight.length > 0 && !this.calls.at(-1)?.operation.isTimer;
  }

  get idleTransactions(): IdleTransaction[] {
    return idleTransactionsOf(this.run.world, this.#spans);
  }

  get #isAfterResponse(): boolean {
    return this.run.world.responseCount - this.#responseCount >= this.#inFlight.length;
  }

  /** Keeps jobs, timers and statements outside a request waiting, until the returned function is called. */
  holdBackgroundWork(): () => void {
    const { world, jobs, applicationTimers } = this.run;
    const gate = Promise.withResolvers<void>();
    const releases = [jobs.keepQueued(), applicationTimers.pause(), gate.resolve];
    world.beforeStatement = () => (this.#isAfterResponse ? gate.promise : undefined);

    return () => {
      world.beforeStatement = undefined;
      for (const release of releases) release();
    };
  }

  /** Schedules a fault for the next call, at a point that the call passed when it ran alone. */
  plan(at: VisitedFaultPoint, disturb: FaultInjector): void {
    this.#visits.clear();
    this.intended = at;
    this.#planned = { at, disturb };
  }

  /** Resolves when `work` has ended, or has read rows of a table and is held there for a moment. */
  async holdAfterRead(table: string, work: () => Promise<unknown>): Promise<void> {
    const hold = Promise.withResolvers<void>();
    this.#awaitedRead = { table, onHold: hold.resolve };
    await Promise.race([work(), hold.promise]);
    this.#awaitedRead = undefined;
  }

  /** Sends a call to the instance of this number, from 0. */
  send(call: SimulatedCall, instance: number): Promise<CallReply> {
    const sending = this.run.send(this.#settings.aliases.actualCall(call), instance);
    const reply = Promise.race([sending, this.sleep(limits.callMsMax).then(() => ({ status: 0 }))]);
    // A call that takes this long may be waiting for a slow timer.
    void this.sleep(limits.idleMs).then(() => this.run.applicationTimers.runDuring(reply));
    const index = this.calls.length;
    this.calls.push(call);
    this.replies.push(reply);

    this.#responseCount = this.run.world.responseCount;
    this.#inFlight.push(call);
    const sentMs = this.run.world.nowMs;
    void reply.then(() => {
      const respondedMs = this.run.world.nowMs;
      const isDuringHold = this.#holding !== undefined;
      this.responseTimings[index] = { durationMs: respondedMs - sentMs, isDuringHold };
      this.#spans.push({ call, sentMs, respondedMs });
      this.#inFlight.splice(this.#inFlight.indexOf(call), 1);
    });
    return reply;
  }

  /** Sends a call, and waits for all the work that it causes. */
  async call(call: SimulatedCall, instance = 0): Promise<CallReply> {
    const { timing, isCareful } = this.#settings;
    const reply = await this.send(call, instance);
    const pointCount = this.points.length;

    const maySkipWait = !isCareful && this.intended === undefined && timing.endsWithResponse(call);
    await this.settle(maySkipWait ? limits.quietMs : this.quietMs);
    if (!maySkipWait) timing.noteAftermath(call, this.quietMs, this.points.slice(pointCount));
    this.locks.noteRest();
    this.#planned = undefined;
    return reply;
  }

  sleep(delayMs: number): Promise<void> {
    return this.run.client.sleep(delayMs);
  }

  /** Like `sleep`, but if the time is long, even the slow timers run meanwhile. */
  passTime(delayMs: number): Promise<void> {
    const sleeping = this.sleep(delayMs);
    return delayMs > limits.idleMs ? this.run.applicationTimers.runDuring(sleeping) : sleeping;
  }

  /** Lets time pass. Most of a long time is skipped, because idle services are costly to run. */
  async wait(delayMs: number): Promise<void> {
    if (delayMs === 0) return;

    const stepMs = Math.min(delayMs, limits.skipMsMax);
    if (stepMs > limits.sessionMsMax) await this.#skip(stepMs);
    else await this.passTime(stepMs);
    await this.settle();
    await this.wait(delayMs - stepMs);
  }

  /** Restarts the first instance of a service while no call is in flight. */
  async restart(service: string): Promise<void> {
    this.run.instanceOf(service, 0)?.crash();
    await this.settle();
  }

  /** Adds an injected fault to the run's event log. */
  tell({ name }: VirtualProcess, text: string): void {
    this.run.world.tell({ type: 'fault', from: name, text });
  }

  /** Waits for the background work that hurried calls have not waited for, if the settings ask for that. */
  async awaitWork(): Promise<void> {
    const { timing, awaitsWork } = this.#settings;
    if (awaitsWork && timing.isHurried) await this.settle(timing.carefulQuietMs, true);
  }

  async settle(quietMs = this.quietMs, awaitsSleeps = !this.#settings.timing.isHurried): Promise<void> {
    const { world } = this.run;
    const startMs = world.nowMs;
    const endMs = startMs + limits.settleMsMax;
    this.#activeMs = world.nowMs;

    for (let pauseMs: number = limits.quietMs; ; pauseMs = Math.min(1.5 * pauseMs, 1_000)) {
      const pause = this.sleep(pauseMs);
      const isOverdue = this.unfinished.length > 0 && world.nowMs - startMs > limits.idleMs;
      await (isOverdue ? this.run.applicationTimers.runDuring(pause) : pause);
      await this.#holding;
      await Promise.all(this.replies);
      this.unfinished = await this.run.unfinished();

      this.#isIdle = this.unfinished.length === 0 && world.restarting.size === 0 && !this.#holding;
      const isQuiet = world.nowMs - this.#activeMs >= quietMs - 1;
      const isAsleep = awaitsSleeps && this.run.applicationTimers.sleeps.willResume();
      if ((this.#isIdle && isQuiet && !isAsleep) || world.nowMs >= endMs) break;
    }
    this.#isIdle = false;
  }

  /** Moves the clocks, and runs each timer in one instance after the other. */
  async #skip(delayMs: number): Promise<void> {
    const { run } = this;
    const { applicationTimers } = run;
    run.simulated.skip(delayMs);

    // A slow timer may put back work for a quick one.
    const timers = applicationTimers.list().sort((a, b) => b.periodMs - a.periodMs);
    for (const timer of timers) {
      for (const instance of [0, 1]) await expireTimer(run, timer, instance);
    }
    await this.sleep(Math.max(limits.carefulQuietMs, this.stallMs));
  }

  #pass(process: VirtualProcess, point: FaultPoint): Promise<void> | undefined {
    if (this.#settings.incidentalKeys.has(point.key)) return undefined;

    const { world, client } = this.run;
    const { timing } = this.#settings;
    const { isCallInFlight } = this;
    const isFired = this.run.applicationTimers.arePaused && this.calls.some(isApplicationTimerCall);
    if (!isFired && timing.isPeriodic(point, isCallInFlight)) {
      this.periodic.push(point);
      if (isCallInFlight) this.ambiguous.push(point);
      return undefined;
    }

    if (this.#isIdle) this.#awakening ??= point;
    if (point.kind !== 'read') {
      // A poller that claims a row shows itself only after its commit, since it tries that all the time.
      const mayBeClaim = point.kind === 'commit' && this.periodic.length > 0;
      const beginsWrite = (point.phase === 'before' || mayBeClaim) && !touchesOnlyPlatformTables(point);
      const isDeferred = beginsWrite && this.#isIdle && this.struck === undefined && this.calls.length > 0;
      if (isDeferred) timing.noteDeferred(world.nowMs - this.#activeMs, this.#awakening ?? point);
      this.#awakening = undefined;
      this.#activeMs = world.nowMs;
    }

    const service = this.run.serviceOf(process);
    const label = describeFaultPoint(point);
    const visit = (this.#visits.get(`${service} ${label}`) ?? 0) + 1;
    this.#visits.set(`${service} ${label}`, visit);
    const job = this.run.jobs.jobAt(process, point);
    const moment = {
      callCount: this.replies.length,
      isDuringHold: this.#holding !== undefined,
      isAfterResponse: this.#isAfterResponse,
      isUnderAdvisoryLock: this.locks.isAnyLocked,
    };
    const passed = { ...point, ...moment, service, label, visit, job };
    (point.isUncommitted ? this.uncommitted : this.points).push(passed);

    // A job of Holdfast shows in its table for as long as it runs.
    const { sleeps } = this.run.applicationTimers;
    const isBackgroundStep =
      job === undefined && (moment.isAfterResponse || !isCallInFlight) && !touchesOnlyPlatformTables(point);
    if (isBackgroundStep) sleeps.noteStep(process);

    const { at, disturb } = this.#planned ?? {};
    const isPlanned = at?.label === label && at.service === service && at.visit === visit;
    if (!isPlanned) return this.#holdAwaitedRead(point) ?? this.run.jobs.gateAt(point);

    this.#planned = undefined;
    this.struck = passed;
    this.run.jobs.endTurn();
    client.run(() => {
      this.#holding = disturb?.(process, passed)?.then(() => {
        this.#holding = undefined;
        if (isBackgroundStep) sleeps.noteStep(process);
        this.#activeMs = world.nowMs;
      });
    });
    return this.#holding;
  }

  #holdAwaitedRead(point: FaultPoint): Promise<void> | undefined {
    const awaited = this.#awaitedRead;
    if (awaited === undefined || !point.hasRows || !tablesUsedAt(point).includes(awaited.table))
      return undefined;

    const hold = Promise.withResolvers<void>();
    this.#awaitedRead = undefined;
    this.run.client.run(() => {
      awaited.onHold();
      void this.sleep(limits.quietMs).then(hold.resolve);
    });
    return hold.promise;
  }
}
