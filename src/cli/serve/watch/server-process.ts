import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { ignore } from '../../../foundation/std/index.ts';
import { nodeArguments } from '../../up/driver/launch.ts';
import type { ServerCommand, ServerReport } from './wire.ts';

const main = new URL('./main.ts', import.meta.url);
const hasProcessGroups = process.platform !== 'win32';

/** One process of `serve --watch`, as its parent sees it. */
export class ServerProcess {
  readonly child: ChildProcess;
  readonly exited: Promise<void>;
  #hasExited = false;

  /** The process has its own session, so that Ctrl-C reaches only the parent. */
  constructor(folder: string, env: NodeJS.ProcessEnv) {
    const words = nodeArguments({ main, args: [], role: 'service' });
    this.child = spawn(process.execPath, words, {
      cwd: folder,
      env,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      detached: hasProcessGroups,
      windowsHide: true,
    });

    this.exited = new Promise((resolve) => this.child.on('exit', resolve).on('error', resolve)).then(() => {
      // What the services have started must not pile up with each reload.
      this.kill();
      this.#hasExited = true;
    });
  }

  get hasExited(): boolean {
    return this.#hasExited;
  }

  /** Sends a command. Resolves to true at the report `until`, or to false if the process exits first. */
  ask(command: ServerCommand, until: ServerReport['type']): Promise<boolean> {
    this.child.send(command, ignore);
    return new Promise((resolve) => {
      this.onReport(({ type }) => type === until && resolve(true));
      void this.exited.then(() => resolve(false));
    });
  }

  onReport(listener: (report: ServerReport) => void): void {
    this.child.on('message', (message) => message && listener(message as ServerReport));
  }

  take(socket: Socket): void {
    const command: ServerCommand = { type: 'connection' };
    this.child.send(command, socket, (error) => error && socket.destroy());
  }

  /** Lets the process drain, and kills it if that takes longer than `withinMs`. */
  async stop(withinMs?: number): Promise<'drained' | 'killed'> {
    this.child.send({ type: 'stop' } satisfies ServerCommand, ignore);
    const timer = withinMs === undefined ? undefined : setTimeout(() => this.kill(), withinMs);
    await this.exited;
    clearTimeout(timer);
    return this.child.signalCode === 'SIGKILL' ? 'killed' : 'drained';
  }

  /** Kills the process, and the processes that it has started. */
  kill(): void {
    const { pid } = this.child;
    if (pid === undefined || this.#hasExited) return;
    try {
      process.kill(hasProcessGroups ? -pid : pid, 'SIGKILL');
    } catch {
      // None is left.
    }
  }
}
