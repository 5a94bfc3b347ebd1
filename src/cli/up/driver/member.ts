import type { ChildProcess } from 'node:child_process';
import { drive, unreachable } from '../../../foundation/std/index.ts';
import { selfReportedProcessStates } from '../../../operations/control/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import { CrashOutput } from '../core/crash-output.ts';
import {
  type ProcessStatusReport,
  type SupervisedProcessStatus,
  Supervisor,
  type SupervisorCommand,
  type SupervisorEffect,
  type SupervisorEvent,
  type SupervisorReport,
} from '../core/supervisor.ts';
import type { OrphanWatchdog } from './guard.ts';
import { LineSplitter } from './lines.ts';

/** What a supervised process needs from the `up` that runs it. */
export interface SupervisedProcessDependencies {
  readonly guard: OrphanWatchdog;
  launch(spec: ProcessSpec): ChildProcess;
  /** Receives the lines of its output, in order. */
  onOutput(spec: ProcessSpec, lines: readonly string[]): void;
  /** `reason` is the line of the process's output that says why it exited. */
  report(spec: ProcessSpec, report: SupervisorReport, reason: string | undefined): void;
  deregister(spec: ProcessSpec, incarnation: string): void;
}

/** Drives one supervised process by executing the effects of its `Supervisor` state machine. */
export class SupervisedProcess {
  readonly spec: ProcessSpec;
  readonly #surroundings: SupervisedProcessDependencies;
  readonly #core = new Supervisor();
  readonly #step: (event: SupervisorEvent) => void;
  readonly #watchers = new Set<() => void>();
  #child: ChildProcess | undefined;
  #isRetired = false;
  #timer: NodeJS.Timeout | undefined;
  /** The output of the most recent run of the process that exited. */
  #crashOutput = new CrashOutput();
  /** Resolves when all output has arrived from the most recent run of the process that exited. */
  #outputEnded: Promise<void> = Promise.resolve();
  #reported: Promise<void> = Promise.resolve();

  constructor(spec: ProcessSpec, surroundings: SupervisedProcessDependencies) {
    this.spec = spec;
    this.#surroundings = surroundings;
    this.#step = drive(this.#core, (effect) => this.#run(effect));
  }

  get view(): SupervisedProcessStatus {
    return this.#core.view();
  }

  /** The line of its output that explains its last exit. */
  get reason(): string | undefined {
    return this.#crashOutput.reason();
  }

  /** Resolves when all of the process's output has arrived and its exit has been reported. */
  get quiet(): Promise<void> {
    return this.#reported;
  }

  /** Prevents further starts during shutdown, such as by a rolling restart that is still in progress. */
  retire(): void {
    this.#isRetired = true;
  }

  send(command: SupervisorCommand): void {
    if (this.#isRetired && (command === 'start' || command === 'restart')) return;
    this.#handle({ kind: command, atMs: performance.now() });
  }

  /** Resolves to whether `holds` became true before the timeout. It is evaluated after every event. */
  until(holds: (view: SupervisedProcessStatus) => boolean, waitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (outcome: boolean): void => {
        clearTimeout(timeout);
        this.#watchers.delete(check);
        resolve(outcome);
      };
      const check = (): void => {
        if (holds(this.view)) settle(true);
      };
      const timeout = setTimeout(() => settle(false), waitMs);
      this.#watchers.add(check);
      check();
    });
  }

  /** Like `until`, for as long as the process may drain, which it reports only once it has begun to. */
  async untilDrained(holds: (view: SupervisedProcessStatus) => boolean): Promise<boolean> {
    if (await this.until(holds, limits.drainMaxMs + limits.killWaitMaxMs)) return true;
    return this.until(holds, this.#core.drainMaxMs - limits.drainMaxMs);
  }

  #handle(event: SupervisorEvent): void {
    this.#step(event);
    for (const check of [...this.#watchers]) check();
  }

  #run(effect: SupervisorEffect): void {
    switch (effect.kind) {
      case 'spawn':
        this.#spawn();
        return;
      case 'signal':
        this.#signal(effect.signal);
        return;
      case 'set-timer':
        clearTimeout(this.#timer);
        this.#timer = setTimeout(
          () => this.#handle({ kind: 'timer', atMs: performance.now() }),
          effect.delayMs,
        );
        return;
      case 'cancel-timer':
        clearTimeout(this.#timer);
        return;
      case 'deregister':
        this.#surroundings.deregister(this.spec, effect.incarnation);
        return;
      case 'report': {
        const output = this.#crashOutput;
        const { report } = effect;
        if (report.kind === 'ready') this.#surroundings.report(this.spec, report, undefined);
        else {
          this.#reported = this.#outputEnded.then(() => {
            this.#surroundings.report(this.spec, report, output.reason());
          });
        }
        return;
      }
      default:
        unreachable(effect);
    }
  }

  #spawn(): void {
    const output = new CrashOutput();
    let child: ChildProcess;
    try {
      child = this.#surroundings.launch(this.spec);
    } catch (error) {
      output.add(String(error), true);
      this.#crashOutput = output;
      this.#step({ kind: 'spawn-failed', atMs: performance.now() });
      return;
    }
    this.#child = child;
    this.#listen(child, output);
    const { pid } = child;
    if (pid === undefined) {
      child.once('error', (error) => {
        output.add(String(error), true);
        this.#crashOutput = output;
        this.#handle({ kind: 'spawn-failed', atMs: performance.now() });
      });
      return;
    }
    // A failure to send a signal or an IPC message is ignored, because the exit of the process is reported
    // separately.
    child.on('error', () => {});
    this.#surroundings.guard.add(pid);
    child.once('exit', () => this.#exited(child, pid, output));
    this.#step({ kind: 'spawned', atMs: performance.now(), pid });
  }

  #listen(child: ChildProcess, output: CrashOutput): void {
    for (const stream of [child.stdout, child.stderr]) {
      let batch: string[] = [];
      const lines = new LineSplitter((line) => {
        output.add(line, stream === child.stderr);
        batch.push(line);
      });
      const pass = (): void => {
        if (batch.length > 0) this.#surroundings.onOutput(this.spec, batch);
        batch = [];
      };
      stream?.on('data', (chunk: Buffer) => {
        lines.take(chunk);
        pass();
      });
      stream?.on('close', () => {
        lines.end();
        pass();
      });
      stream?.on('error', () => {});
    }
    child.on('message', (message) => {
      const status = statusIn(message);
      if (status !== undefined && child === this.#child) {
        this.#handle({ kind: 'status', atMs: performance.now(), ...status });
      }
    });
  }

  #exited(child: ChildProcess, pid: number, output: CrashOutput): void {
    signalGroup(pid, 'SIGKILL');
    this.#surroundings.guard.remove(pid);
    // A grandchild may hold the output pipes open, so the wait for them is bounded.
    this.#outputEnded = new Promise((resolve) => {
      setTimeout(resolve, limits.lastOutputWaitMs);
      child.once('close', () => resolve());
    });
    this.#child = undefined;
    this.#crashOutput = output;
    this.#handle({
      kind: 'exited',
      atMs: performance.now(),
      code: child.exitCode,
      signal: child.signalCode,
    });
  }

  #signal(signal: NodeJS.Signals): void {
    const child = this.#child;
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    // A pause freezes the whole instance, with the programs it has started.
    const isForGroup = process.platform !== 'win32' && (signal === 'SIGSTOP' || signal === 'SIGCONT');
    if (isForGroup) signalGroup(child.pid, signal);
    else child.kill(signal);
  }
}

/**
 * Signals a child's process group. Each child leads a process group, so that its descendants cannot outlive
 * it and hold its port. The dead leader's id is not reused while the group has members (POSIX 4.14), so no
 * other process gets the signal.
 */
function signalGroup(leaderPid: number, signal: NodeJS.Signals): void {
  if (process.platform === 'win32') return;
  try {
    process.kill(-leaderPid, signal);
  } catch {
    // The group has no members left.
  }
}

function statusIn(message: unknown): ProcessStatusReport | undefined {
  const { type, state, incarnation, listed, drainWaitMaxMs } = Object(message) as Readonly<
    Record<string, unknown>
  >;
  const known = selfReportedProcessStates.find((each) => each === state);
  if (type !== 'state' || known === undefined) return undefined;
  return {
    state: known,
    incarnation: typeof incarnation === 'string' ? incarnation : undefined,
    listed: typeof listed === 'boolean' ? listed : undefined,
    drainWaitMaxMs:
      typeof drainWaitMaxMs === 'number' ? Math.min(drainWaitMaxMs, limits.actionMaxMs) : undefined,
  };
}
