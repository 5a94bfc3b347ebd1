import { type Core, doublingMs, must, unreachable } from '../../../foundation/std/index.ts';
import type { ProcessState, SelfReportedProcessState } from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';

/**
 * Supervises one process. It runs until it is stopped. After an unrequested exit it is restarted with a
 * backoff that doubles from 50 ms to 1 s, and is reset once it has run for 5 s. After a crash the next
 * process is on probation: it counts as ready only once it has outlived the previous one.
 *
 * Invariants: there is at most one incarnation at a time, and a new one only after `exited` of the last.
 * There is at most one timer: for the backoff while no incarnation runs and one is wanted, for the drain
 * while one drains, and otherwise for the probation.
 */
export type SupervisorEvent = { readonly atMs: number } & (
  | { readonly kind: SupervisorCommand }
  | { readonly kind: 'spawned'; readonly pid: number }
  | { readonly kind: 'spawn-failed' }
  /** The status that the process reported over its IPC channel. */
  | ({ readonly kind: 'status' } & ProcessStatusReport)
  | { readonly kind: 'exited'; readonly code: number | null; readonly signal: string | null }
  | { readonly kind: 'timer' }
);

/** `end` kills the process permanently. `kill` sends SIGKILL, after which the process is restarted. */
export type SupervisorCommand = 'start' | 'stop' | 'restart' | 'kill' | 'pause' | 'resume' | 'end';

export interface ProcessStatusReport {
  readonly state: SelfReportedProcessState;
  readonly incarnation?: string | undefined;
  /** Whether a registry lists the process yet. Undefined if it does not register. */
  readonly listed?: boolean | undefined;
  /** How long a draining process may wait for its requests in flight. */
  readonly drainWaitMaxMs?: number | undefined;
}

export type SupervisorEffect =
  | { readonly kind: 'spawn' }
  | { readonly kind: 'signal'; readonly signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT' }
  /** Replaces the timer that is set. */
  | { readonly kind: 'set-timer'; readonly delayMs: number }
  | { readonly kind: 'cancel-timer' }
  /** Deregisters this incarnation (one run of the process), which can no longer deregister itself. */
  | { readonly kind: 'deregister'; readonly incarnation: string }
  | { readonly kind: 'report'; readonly report: SupervisorReport };

export type SupervisorReport =
  | { readonly kind: 'ready'; readonly pid: number; readonly restarts: number; readonly tookMs: number }
  | { readonly kind: 'stopped'; readonly exit: ProcessExit }
  | { readonly kind: 'ended'; readonly exit: ProcessExit; readonly againInMs: number }
  | { readonly kind: 'drain-timeout'; readonly afterMs: number };

export interface ProcessExit {
  readonly pid: number | undefined;
  readonly code: number | null;
  readonly signal: string | null;
  /** Whether `stop`, `restart`, `kill` or `end` requested the exit. */
  readonly asked: boolean;
}

export interface SupervisedProcessStatus {
  readonly state: ProcessState;
  /** When the state was entered. */
  readonly sinceMs: number;
  readonly pid: number | undefined;
  /** The process is ready and discoverable: if it registers, the registry has notified its callers. */
  readonly known: boolean;
  /** The number of restarts. */
  readonly restarts: number;
  /**
   * The number of consecutive unrequested exits, which is reset once the process has run stably. 0 means that
   * it is not crash-looping.
   */
  readonly failures: number;
  readonly lastExit: ProcessExit | undefined;
}

interface Incarnation {
  pid: number | undefined;
  readonly startedMs: number;
  reported: SelfReportedProcessState;
  incarnation: string | undefined;
  listed: boolean | undefined;
  paused: boolean;
  /** The process is stopping, on request or by itself. */
  draining: boolean;
  /** How long it may drain before it is killed. */
  drainMaxMs: number;
  /** The exit was requested. */
  asked: boolean;
  /** When it first reported ready. */
  readyMs: number | undefined;
  /**
   * The process reports ready, but so did its predecessor before crashing, so it does not count as ready yet.
   */
  onProbation: boolean;
}

export class Supervisor implements Core<SupervisorEvent, SupervisorEffect> {
  /** Whether the process should run once the current transition is over. */
  #wanted = false;
  #current: Incarnation | undefined;
  #incarnations = 0;
  #failures = 0;
  #sinceMs = 0;
  /**
   * How long the next run of the process must stay up after reporting ready before it counts as ready, or 0
   * if there was no crash.
   */
  #probationMs = 0;
  #lastExit: ProcessExit | undefined;

  view(): SupervisedProcessStatus {
    return {
      state: this.#state(),
      sinceMs: this.#sinceMs,
      pid: this.#current?.pid,
      known: this.#state() === 'ready' && this.#current?.listed !== false,
      restarts: Math.max(0, this.#incarnations - 1),
      failures: this.#failures,
      lastExit: this.#lastExit,
    };
  }

  /** How long the current process may drain before it is killed. */
  get drainMaxMs(): number {
    return this.#current?.drainMaxMs ?? limits.drainMaxMs;
  }

  step(event: SupervisorEvent): readonly SupervisorEffect[] {
    const before = this.#state();
    const effects = this.#apply(event);
    if (this.#state() !== before) this.#sinceMs = event.atMs;
    return effects;
  }

  #state(): ProcessState {
    const current = this.#current;
    if (current === undefined) return this.#wanted ? 'backing-off' : 'stopped';
    if (current.draining) return 'draining';
    if (current.paused) return 'paused';
    return current.onProbation ? 'starting' : current.reported;
  }

  #apply(event: SupervisorEvent): SupervisorEffect[] {
    switch (event.kind) {
      case 'start':
        return this.#start(event.atMs);
      case 'stop':
        this.#wanted = false;
        return this.#drain();
      case 'restart':
        if (this.#current === undefined) return this.#start(event.atMs);
        this.#wanted = true;
        return this.#drain();
      case 'kill':
        return this.#kill();
      case 'end':
        this.#wanted = false;
        return this.#current === undefined ? [{ kind: 'cancel-timer' }] : this.#kill();
      case 'pause':
        if (this.#current === undefined || this.#current.draining || this.#current.paused) return [];
        this.#current.paused = true;
        return [{ kind: 'signal', signal: 'SIGSTOP' }];
      case 'resume':
        if (this.#current?.paused !== true) return [];
        this.#current.paused = false;
        return [{ kind: 'signal', signal: 'SIGCONT' }];
      case 'spawned':
        must(this.#current, 'an incarnation that was spawned').pid = event.pid;
        return [];
      case 'spawn-failed':
        return this.#ended(event.atMs, null, null);
      case 'status':
        return this.#reported(event.atMs, event);
      case 'exited':
        return this.#ended(event.atMs, event.code, event.signal);
      case 'timer':
        return this.#timer(event.atMs);
      default:
        return unreachable(event);
    }
  }

  #start(atMs: number): SupervisorEffect[] {
    this.#wanted = true;
    // If the previous process is still draining, it exits first, and `#ended` then starts the new process.
    if (this.#current !== undefined) return [];
    this.#failures = 0;
    return [{ kind: 'cancel-timer' }, ...this.#spawn(atMs)];
  }

  #spawn(atMs: number): SupervisorEffect[] {
    this.#incarnations++;
    this.#current = {
      pid: undefined,
      startedMs: atMs,
      reported: 'starting',
      incarnation: undefined,
      listed: undefined,
      paused: false,
      draining: false,
      drainMaxMs: limits.drainMaxMs,
      asked: false,
      readyMs: undefined,
      onProbation: false,
    };
    return [{ kind: 'spawn' }];
  }

  #drain(): SupervisorEffect[] {
    const current = this.#current;
    if (current === undefined) return [{ kind: 'cancel-timer' }];
    current.asked = true;
    // A draining process gets no second SIGTERM, on which some programs abort their requests in flight.
    if (current.draining) return [];
    current.draining = true;
    const effects: SupervisorEffect[] = [
      { kind: 'signal', signal: 'SIGTERM' },
      { kind: 'set-timer', delayMs: limits.drainMaxMs },
    ];
    // A paused process handles SIGTERM only after it is resumed.
    if (current.paused) effects.unshift({ kind: 'signal', signal: 'SIGCONT' });
    current.paused = false;
    return effects;
  }

  #kill(): SupervisorEffect[] {
    if (this.#current === undefined) return [];
    this.#current.asked = true;
    return [{ kind: 'signal', signal: 'SIGKILL' }];
  }

  #reported(atMs: number, report: ProcessStatusReport): SupervisorEffect[] {
    const { state, incarnation, listed, drainWaitMaxMs } = report;
    const current = this.#current;
    if (current === undefined) return [];
    const newlyReady = state === 'ready' && current.reported === 'starting';
    current.reported = state;
    current.incarnation = incarnation ?? current.incarnation;
    current.listed = listed;
    if (state === 'draining') return this.#reportedDraining(current, drainWaitMaxMs);
    if (!newlyReady) return [];
    const isFirst = current.readyMs === undefined;
    current.readyMs ??= atMs;
    current.onProbation ||= isFirst && !current.draining && this.#failures > 0 && this.#probationMs > 0;
    if (!current.onProbation) return this.#reportReady(current, atMs);
    return isFirst ? [{ kind: 'set-timer', delayMs: this.#probationMs }] : [];
  }

  /** A process that someone else has signalled gets the same time as one that the supervisor has stopped. */
  #reportedDraining(current: Incarnation, waitMaxMs = 0): SupervisorEffect[] {
    const drainMaxMs = Math.max(current.drainMaxMs, waitMaxMs + limits.drainClosingMs);
    const isTimerSet = current.draining && drainMaxMs === current.drainMaxMs;
    current.draining = true;
    current.drainMaxMs = drainMaxMs;
    return isTimerSet ? [] : [{ kind: 'set-timer', delayMs: drainMaxMs }];
  }

  #reportReady({ pid, startedMs }: Incarnation, atMs: number): SupervisorEffect[] {
    if (pid === undefined) return [];
    const { restarts } = this.view();
    return [{ kind: 'report', report: { kind: 'ready', pid, restarts, tookMs: atMs - startedMs } }];
  }

  #ended(atMs: number, code: number | null, signal: string | null): SupervisorEffect[] {
    const current = must(this.#current, 'an incarnation that ended');
    this.#current = undefined;
    const exit: ProcessExit = { pid: current.pid, code, signal, asked: current.asked };
    this.#lastExit = exit;
    const effects: SupervisorEffect[] = [];
    if (current.draining || current.onProbation) effects.push({ kind: 'cancel-timer' });
    // A SIGKILL does not count as a crash, because it comes from outside the program.
    const servedMs =
      current.readyMs === undefined || signal === 'SIGKILL' ? undefined : atMs - current.readyMs;
    const isCrash = servedMs !== undefined && atMs - current.startedMs < limits.steadyMs;
    this.#probationMs = isCrash ? servedMs + limits.probationMarginMs : 0;
    if (current.incarnation !== undefined) {
      effects.push({ kind: 'deregister', incarnation: current.incarnation });
    }
    if (!this.#wanted) {
      this.#failures = 0;
      return [...effects, { kind: 'report', report: { kind: 'stopped', exit } }];
    }
    if (current.asked) this.#failures = 0;
    if (current.asked && current.draining) {
      return [
        ...effects,
        { kind: 'report', report: { kind: 'ended', exit, againInMs: 0 } },
        ...this.#spawn(atMs),
      ];
    }
    if (atMs - current.startedMs >= limits.steadyMs) this.#failures = 0;
    const againInMs = doublingMs(limits.backoffFirstMs, this.#failures, limits.backoffMaxMs);
    if (!current.asked) this.#failures++;
    effects.push({ kind: 'report', report: { kind: 'ended', exit, againInMs } });
    effects.push({ kind: 'set-timer', delayMs: againInMs });
    return effects;
  }

  #timer(atMs: number): SupervisorEffect[] {
    if (this.#current === undefined) return this.#wanted ? this.#spawn(atMs) : [];
    if (!this.#current.draining) {
      if (!this.#current.onProbation) return [];
      this.#current.onProbation = false;
      return this.#reportReady(this.#current, atMs);
    }
    this.#current.asked = true;
    return [
      { kind: 'report', report: { kind: 'drain-timeout', afterMs: this.#current.drainMaxMs } },
      { kind: 'signal', signal: 'SIGKILL' },
    ];
  }
}
