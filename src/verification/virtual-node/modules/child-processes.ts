import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import { limits } from '../limits.ts';
import type { AnyFunction } from '../patch.ts';
import type { ProgramSandbox } from '../process.ts';

/** Stands for a child process that was not started. It accepts any input, and says nothing. */
class SilentChild extends EventEmitter {
  readonly pid = 2;
  readonly stdin = new PassThrough().resume();
  readonly stdout = new PassThrough();
  readonly stderr = new PassThrough();
  readonly stdio = [this.stdin, this.stdout, this.stderr];
  connected = true;
  killed = false;
  exitCode: number | null = null;
  signalCode: string | null = null;

  constructor() {
    super();
    process.nextTick(() => this.emit('spawn'));
  }

  end(signal: string | null = null): this {
    if (this.stdout.writableEnded) return this;

    this.exitCode = signal === null ? 0 : null;
    this.signalCode = signal;
    for (const stream of this.stdio) stream.end();
    for (const event of ['exit', 'close']) setImmediate(() => this.emit(event, this.exitCode, signal));
    return this;
  }

  kill(signal = 'SIGTERM'): boolean {
    this.killed = true;
    this.end(signal);
    return true;
  }

  send(...args: unknown[]): boolean {
    const callback = args.at(-1);
    if (typeof callback === 'function') process.nextTick(callback, null);
    return true;
  }

  disconnect(): void {
    this.connected = false;
  }

  ref(): void {}
  unref(): void {}
}

/** A worker stays, because its parent may restart it or exit with it. A step of the start has to end. */
function spawn(machine: ProgramSandbox): SilentChild {
  const child = new SilentChild();
  if (!machine.isListening()) setTimeout(() => machine.isListening() || child.end(), limits.awaitedChildMs);
  return child;
}

function exec(_: ProgramSandbox, args: unknown[]): SilentChild {
  const callback = args.find((arg) => typeof arg === 'function');
  return new SilentChild().end().once('close', () => callback?.(null, '', ''));
}

function execSync(_: ProgramSandbox, args: unknown[]): string | Buffer {
  const wantsText = args.some((arg) => typeof arg === 'object' && arg !== null && 'encoding' in arg);
  return wantsText ? '' : Buffer.alloc(0);
}

function spawnSync(machine: ProgramSandbox, args: unknown[]): object {
  const empty = execSync(machine, args);
  return { pid: 2, status: 0, signal: null, stdout: empty, stderr: empty, output: [null, empty, empty] };
}

const standIns = { spawn, fork: spawn, exec, execFile: exec, execSync, execFileSync: execSync, spawnSync };

/** What the synchronous function `name` does for a command that is not installed. */
function failAsAbsent(name: string, file: string): object {
  const error = Object.assign(new Error(`spawnSync ${file} ENOENT`), { code: 'ENOENT', path: file });
  const result = { pid: 0, status: null, signal: null, stdout: null, stderr: null, output: null };
  if (name === 'spawnSync') return { ...result, error };
  throw Object.assign(error, result);
}

/** Returns a program's functions of `node:child_process`. A child that would really start ends the run. */
export function childProcessFunctionsOf(machine: ProgramSandbox): Record<string, AnyFunction> {
  const entries = Object.entries(standIns).map(([name, standIn]) => {
    const start = (...args: unknown[]): unknown => {
      const [file, rest] = args;
      const words = [...(name === 'fork' ? ['node'] : []), file, ...(Array.isArray(rest) ? rest : [])];
      if (machine.leavesOutChild(words.map(String))) return standIn(machine, args);

      const isAbsent = name.endsWith('Sync') && machine.lacksCommand(words.map(String));
      return isAbsent ? failAsAbsent(name, String(file)) : Reflect.get(childProcess, name)(...args);
    };
    const promised = (...args: unknown[]): Promise<object> =>
      new Promise((resolve) => start(...args, () => resolve({ stdout: '', stderr: '' })));

    return [name, standIn === exec ? Object.assign(start, { [promisify.custom]: promised }) : start];
  });
  return Object.fromEntries(entries);
}
