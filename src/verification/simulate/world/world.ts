import { crc32 } from 'node:zlib';
import { Prng } from '../../../foundation/std/index.ts';
import {
  VirtualCluster,
  type VirtualProcess,
  type VirtualTimeScheduler,
} from '../../virtual-node/index.ts';
import { LazyQuerySites } from '../primitives/lazy-queries.ts';
import { limits } from '../primitives/limits.ts';
import {
  describeFaultPoint,
  type FaultPoint,
  isPlatformTable,
  type TableAccess,
} from '../primitives/points.ts';
import type { RunLogEvent } from '../primitives/run-log.ts';
import type { SimulatedProgram } from './program.ts';
import { TrafficFaultInjector } from './traffic.ts';

export const faultKinds = [
  'crash',
  'pause',
  'loss',
  'duplicate',
  'delay',
  'partition',
  'clock',
  'commit',
  'external',
] as const;
export type FaultKind = (typeof faultKinds)[number];

export interface InjectedFault {
  /** Identifies the fault by its injection point, and is the same in every run of the seed. */
  readonly key: string;
  readonly kind: FaultKind;
  readonly durationMs: number;
  /** The source of the fault's random parameters. */
  readonly random: Prng;
}

/** A connection of a simulated process to PostgreSQL. */
export interface DatabaseConnection {
  readonly client: VirtualProcess;
  readonly blockedSinceMs: number | undefined;
  /** For how long its open transaction has waited for the next statement, if it does. */
  readonly idleInTransactionMs: number | undefined;
  /** The transaction that its client has begun and not ended. Closing the connection does not clear it. */
  readonly transaction: OpenTransaction | undefined;
  /** The session-level locks that it holds. They are followed only in an exploration. */
  readonly advisoryLocks: readonly AdvisoryLock[];
}

export interface AdvisoryLock {
  readonly key: string;
  readonly holder: VirtualProcess;
  /** Whether a statement has released it. Closing the connection does not set this. */
  isUnlocked: boolean;
}

export interface OpenTransaction {
  readonly beganMs: number;
  /** The application's line that sent its BEGIN, if lines are recorded. */
  readonly beginSite: string | undefined;
  /** The first known line among its statements. Knex sends BEGIN with none of them on the stack. */
  firstSite: string | undefined;
}

/** The injected faults and the event log (`story`) of one run. */
export class SimulationRunContext {
  readonly universe: VirtualCluster;
  readonly scheduler: VirtualTimeScheduler;
  readonly story: RunLogEvent[] = [];
  readonly faults: InjectedFault[] = [];
  /** The processes that can crash, stall or have a wrong clock. */
  readonly fallible = new Set<VirtualProcess>();
  /** The names of the instances that have crashed and are not ready again. */
  readonly restarting = new Set<string>();
  /** The programs that a rolling upgrade has started in place of the original programs, by instance name. */
  readonly replacements = new Map<string, SimulatedProgram>();
  /** The process that last sent a message to each process, by the receiver's name. */
  readonly lastSenders = new Map<string, VirtualProcess>();
  /** Whether to record each fault point's source line (`site`), which is too slow to do in every run. */
  needsSites = false;
  /** Whether the databases are asked what each statement uses. Random seeds do without that cost. */
  isExplored = false;
  /** What PostgreSQL reported for the latest run of each statement, by `<process> <sql>`. */
  readonly tableAccess = new Map<string, TableAccess>();
  readonly connections = new Set<DatabaseConnection>();
  readonly lazyQueries = new LazyQuerySites();
  /** Lets the explorer keep a program's statement from running until the promise resolves. */
  beforeStatement: ((connection: DatabaseConnection) => Promise<void> | undefined) | undefined;
  /** How many responses the services have begun to send to the client. */
  responseCount = 0;
  /** Lets the explorer see each advisory lock that is taken. */
  onAdvisoryLock: ((lock: AdvisoryLock) => void) | undefined;
  /** Lets the explorer observe each fault point, and pause the work there until the promise resolves. */
  onPoint: ((process: VirtualProcess, point: FaultPoint) => Promise<void> | undefined) | undefined;
  /**
   * The explorer sets this at the fault point before a commit or a request to an external API, to make that
   * commit or request fail.
   */
  forcedFailure: 'rollback' | 'lost' | '400' | '500' | undefined;
  /** Counts the fault points at which something may have been written. */
  writeCount = 0;
  /** Whether anything but a migration has written to an application's table. */
  hasApplicationWrites = false;
  faultsUntilMs = 0;
  /** When the last write happened, or the last injected fault ends, whichever is later. */
  busyUntilMs = 0;
  /** A checksum of all messages and events, with their times. */
  traceHash = 0;
  readonly #chances: ReadonlyMap<FaultKind, number>;
  readonly #only: ReadonlySet<string> | undefined;
  readonly #visits = new Map<string, number>();

  /** If `only` is given, just the faults with those keys are injected. */
  constructor(seed: number, kinds: readonly FaultKind[], only?: ReadonlySet<string>) {
    this.universe = new VirtualCluster(seed, new TrafficFaultInjector(this).carry);
    this.scheduler = this.universe.scheduler;
    this.#only = only;
    // Swarm testing: a run that omits some kinds of fault reaches states that a run with all of them does
    // not.
    const prng = new Prng(seed);
    const drawn = faultKinds.map((kind) => {
      const chance = prng.chance(0.5) ? 0.005 * 30 ** prng.fraction() : 0;
      // Calls to external APIs are few and can fail in many ways, so their faults are more frequent.
      return [kind, kinds.includes(kind) ? chance * (kind === 'external' ? 5 : 1) : 0] as const;
    });
    this.#chances = new Map(drawn);
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  /**
   * Decides whether a fault of this kind is injected at this point. A fault's key is derived from its
   * injection point, so that removing one fault from a run leaves the other faults in place.
   */
  strikes(
    kind: FaultKind,
    who: string,
    point: string,
    describe: (fault: InjectedFault) => string,
  ): InjectedFault | undefined {
    const chance = this.#chances.get(kind) ?? 0;
    if (chance === 0 || this.nowMs >= this.faultsUntilMs) return undefined;

    const place = `${kind} ${who} ${point}`;
    const visit = (this.#visits.get(place) ?? 0) + 1;
    this.#visits.set(place, visit);
    const key = `${place} ${visit}`;
    const random = new Prng(crc32(`${this.universe.seed} ${key}`));

    // Reads have their own counter of fault points, because otherwise an application that polls would use up
    // the fault budget before any fault was injected into its commits.
    const group = point.startsWith('after reading') ? `${kind} read` : kind;
    const points = (this.#visits.get(group) ?? 0) + 1;
    this.#visits.set(group, points);

    // The rate falls as the run goes on, so that a long workload gets a few more faults, not hundreds.
    const isDrawn = random.chance(chance * Math.min(1, limits.pointsAtFullRate / points));
    if (!(this.#only?.has(key) ?? isDrawn)) return undefined;

    // Short and long faults are equally likely.
    const durationMs = (random.chance(0.5) ? 300 : limits.disturbanceMsMax) * random.fraction();
    const fault = { key, kind, durationMs, random };
    this.faults.push(fault);
    this.busy(durationMs);
    this.tell({ type: 'fault', from: who, text: describe(fault) });
    return fault;
  }

  /**
   * Reports that a process has reached a fault point. Its work must wait for the promise, if there is one.
   * The process may have crashed or be paused afterwards.
   */
  reach(process: VirtualProcess, point: FaultPoint): Promise<void> | undefined {
    const { kind, phase, tables, detail, site } = point;
    const isPolling = kind === 'read' && (tables.length === 0 || tables.some(isPlatformTable));
    if (isPolling) return undefined;
    if (kind !== 'read') {
      this.writeCount += 1;
      this.busy();
    }
    if (!this.fallible.has(process)) return undefined;

    if (phase === 'after' && kind !== 'request' && !point.isRelease) {
      const verb = point.isUncommitted ? 'writes to' : 'reads';
      const text = `${kind === 'read' ? verb : 'commits to'} ${tables.join(', ')}`;
      this.tell({ type: kind, from: process.name, text: site ? `${text} (${site})` : text, detail });
    }
    if (!process.isAlive) return undefined;
    // Requests to external APIs get no random fault here, because faults are injected into their network
    // messages instead.
    if (kind !== 'request') this.point(process, describeFaultPoint(point));
    return this.onPoint?.(process, point);
  }

  /** Decides at random whether a process loses its database connection while it commits to these tables. */
  strikesCommit({ name }: VirtualProcess, tables: readonly string[]): InjectedFault | undefined {
    const what = `a commit to ${tables.join(', ')}`;
    return this.strikes('commit', name, what, () => `loses its database during ${what}`);
  }

  /** Calls `start` once a crashed instance has been down for the duration of its crash fault. */
  restartLater(instance: string, start: () => void): void {
    const delayMs = this.faults.findLast(({ kind }) => kind === 'crash')?.durationMs ?? 0;
    this.restarting.add(instance);
    this.busy(delayMs);

    this.scheduler.after(delayMs + 50, () => {
      this.tell({ type: 'note', from: instance, text: 'restarts' });
      start();
    });
  }

  /** Returns and clears the failure that the explorer has chosen for the point just reached. */
  takeForcedFailure(): SimulationRunContext['forcedFailure'] {
    const failure = this.forcedFailure;
    this.forcedFailure = undefined;
    return failure;
  }

  /** Marks a fault point, at which the process may crash or stall, or its clock may jump. */
  point(process: VirtualProcess, where: string): void {
    if (!process.isAlive || !this.fallible.has(process) || this.nowMs < process.pausedUntilMs) return;
    const { name } = process;
    if (this.strikes('crash', name, where, () => `crashes ${where}`)) {
      process.crash();
      return;
    }
    const pause = this.strikes(
      'pause',
      name,
      where,
      (fault) => `stalls for ${formatFaultDuration(fault)} ${where}`,
    );
    if (pause !== undefined) process.pausedUntilMs = this.nowMs + pause.durationMs;
    const jump = this.strikes(
      'clock',
      name,
      where,
      (fault) => `has a wrong wall clock for ${formatFaultDuration(fault)}`,
    );
    if (jump === undefined) return;
    const byMs = Math.round(limits.disturbanceMsMax * (2 * jump.random.fraction() - 1));
    process.clockErrorMs += byMs;
    this.scheduler.after(jump.durationMs, () => {
      process.clockErrorMs -= byMs;
    });
  }

  busy(forMs = 0): void {
    this.busyUntilMs = Math.max(this.busyUntilMs, this.nowMs + forMs);
  }

  /** Returns the simulated latency of a network message or an SQL statement of the process. */
  latencyMs(process: VirtualProcess): number {
    return 0.1 + 2 * process.random('latency').fraction();
  }

  tell(event: Omit<RunLogEvent, 'atMs'>): RunLogEvent {
    const stamped = { atMs: this.nowMs, ...event };
    this.story.push(stamped);
    if (event.type === 'response' && event.to === 'client') this.responseCount += 1;
    if (event.type !== 'note') this.trace(`${event.from} ${event.text}`);
    return stamped;
  }

  trace(data: string | Buffer): void {
    this.traceHash = crc32(data, (this.traceHash + this.nowMs * 1_000) >>> 0);
  }

  /** Runs the simulation until `work`, which is started in `process`, has settled. */
  async complete<T>(
    process: VirtualProcess,
    what: string,
    work: () => T | Promise<T>,
    timeoutMs: number = limits.waitMsMax,
  ): Promise<T> {
    const promise = new Promise<T>((resolve) => process.after(0, () => resolve((async () => work())())));
    const result = await this.scheduler.until(promise, timeoutMs);
    if (result === undefined)
      throw new Error(`${what} did not finish within ${timeoutMs / 60_000} minutes of virtual time.`);
    return result.value;
  }
}

export const formatFaultDuration = ({ durationMs }: InjectedFault): string =>
  `${(durationMs / 1_000).toFixed(2)} s`;
