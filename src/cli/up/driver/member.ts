import type { ChildProcess } from 'node:child_process';
import { drive, unreachable } from '../../../foundation/std/index.ts';
import { reportedStates } from '../../../operations/control/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import { CrashOutput } from '../core/crash-output.ts';
import {
  type Command,
  type StatusReport,
  Supervisor,
  type SupervisorEffect,
  type SupervisorEvent,
  type SupervisorReport,
  type SupervisorView,
} from '../core/supervisor.ts';
import { Lines } from './lines.ts';

/** What a member needs of the `up` it belongs to. */
export interface MemberSurroundings {
  launch(spec: ProcessSpec): ChildProcess;
  /** Lines of its output, in order. */
  heard(member: Member, lines: readonly string[]): void;
  /** `reason` is the line of the process's output that says why it exited. */
  report(member: Member, report: SupervisorReport, reason: string | undefined): void;
  /** Called when a process is spawned, and when it has exited. */
  born(pid: number): void;
  gone(pid: number): void;
  deregister(member: Member, incarnation: string): void;
}

/** Drives one supervised process by executing the effects of its core. */
export class Member {
  readonly spec: ProcessSpec;
  readonly #surroundings: MemberSurroundings;
  readonly #core = new Supervisor();
  readonly #give: (event: SupervisorEvent) => void;
  readonly #watchers = new Set<() => void>();
  #child: ChildProcess | undefined;
  #isRetired = false;
  #timer: NodeJS.Timeout | undefined;
  #words = new CrashOutput();
  /** The output of the last incarnation that exited. */
  #crashOutput = this.#words;
  /** Resolves when all output of the last exited incarnation has arrived. */
  #silence: Promise<void> = Promise.resolve();
  #reported: Promise<void> = Promise.resolve();

  constructor(spec: ProcessSpec, surroundings: MemberSurroundings) {
    this.spec = spec;
    this.#surroundings = surroundings;
    this.#give = drive(this.#core, (effect) => this.#run(effect));
  }

  get view(): SupervisorView {
    return this.#core.view();
  }

  /** The line of its output that explains its last exit. */
  get reason(): string | undefined {
    return this.#crashOutput.reason();
  }

  /** Resolves when all of its output has arrived and its end is reported. */
  get quiet(): Promise<void> {
    return this.#reported;
  }

  /** Everything is stopping: a rolling restart that is still in progress must not start it again. */
  retire(): void {
    this.#isRetired = true;
  }

  send(command: Command): void {
    if (this.#isRetired && (command === 'start' || command === 'restart')) return;
    this.#happened({ kind: command, atMs: performance.now() });
  }

  /** Resolves to whether `holds` became true before the timeout. It is evaluated after every event. */
  until(holds: (view: SupervisorView) => boolean, waitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const settle = (outcome: boolean): void => {
        clearTimeout(timeout);
        this.#watchers.delete(look);
        resolve(outcome);
      };
      const look = (): void => {
        if (holds(this.view)) settle(true);
      };
      const timeout = setTimeout(() => settle(false), waitMs);
      this.#watchers.add(look);
      look();
    });
  }

  #happened(event: SupervisorEvent): void {
    this.#give(event);
    for (const look of [...this.#watchers]) look();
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
          () => this.#happened({ kind: 'timer', atMs: performance.now() }),
          effect.delayMs,
        );
        return;
      case 'cancel-timer':
        clearTimeout(this.#timer);
        return;
      case 'deregister':
        this.#surroundings.deregister(this, effect.incarnation);
        return;
      case 'report': {
        const words = this.#crashOutput;
        const { report } = effect;
        if (report.kind === 'ready') this.#surroundings.report(this, report, undefined);
        else {
          this.#reported = this.#silence.then(() => {
            this.#surroundings.report(this, report, words.reason());
          });
        }
        return;
      }
      default:
        unreachable(effect);
    }
  }

  #spawn(): void {
    const words = new CrashOutput();
    this.#words = words;
    let child: ChildProcess;
    try {
      child = this.#surroundings.launch(this.spec);
    } catch (error) {
      words.heard(String(error), true);
      this.#crashOutput = words;
      this.#give({ kind: 'spawn-failed', atMs: performance.now() });
      return;
    }
    this.#child = child;
    this.#listen(child, words);
    const { pid } = child;
    if (pid === undefined) {
      child.once('error', (error) => {
        words.heard(String(error), true);
        this.#crashOutput = words;
        this.#happened({ kind: 'spawn-failed', atMs: performance.now() });
      });
      return;
    }
    // A failed signal or message is not reported. The exit of the process is.
    child.on('error', () => {});
    this.#surroundings.born(pid);
    child.once('exit', (code, signal) => this.#exited(child, pid, code, signal));
    this.#give({ kind: 'spawned', atMs: performance.now(), pid });
  }

  #listen(child: ChildProcess, words: CrashOutput): void {
    for (const [stream, error] of [
      [child.stdout, false],
      [child.stderr, true],
    ] as const) {
      let batch: string[] = [];
      const lines = new Lines((line) => {
        words.heard(line, error);
        batch.push(line);
      });
      const pass = (): void => {
        if (batch.length > 0) this.#surroundings.heard(this, batch);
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
        this.#happened({ kind: 'said', atMs: performance.now(), ...status });
      }
    });
  }

  #exited(child: ChildProcess, pid: number, code: number | null, signal: string | null): void {
    signalGroup(pid, 'SIGKILL');
    this.#surroundings.gone(pid);
    // A grandchild may hold the pipes open: then they are not waited for.
    this.#silence = new Promise((resolve) => {
      const timeout = setTimeout(resolve, limits.lastOutputWaitMs);
      child.once('close', () => {
        clearTimeout(timeout);
        resolve();
      });
    });
    this.#child = undefined;
    this.#crashOutput = this.#words;
    this.#happened({ kind: 'exited', atMs: performance.now(), code, signal });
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
 * Each child leads a process group, so that its descendants cannot outlive it and hold its port. The dead
 * leader's id is not reused while the group has members (POSIX 4.14), so no other process gets the signal.
 */
function signalGroup(leaderPid: number, signal: NodeJS.Signals): void {
  if (process.platform === 'win32') return;
  try {
    process.kill(-leaderPid, signal);
  } catch {
    // The group has no members left.
  }
}

function statusIn(message: unknown): StatusReport | undefined {
  if (typeof message !== 'object' || message === null) return undefined;
  const { type, state, incarnation, listed } = message as Readonly<Record<string, unknown>>;
  const known = reportedStates.find((each) => each === state);
  if (type !== 'state' || known === undefined) return undefined;
  return {
    state: known,
    incarnation: typeof incarnation === 'string' ? incarnation : undefined,
    listed: typeof listed === 'boolean' ? listed : undefined,
  };
}
