import { type ChildProcess, fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { createInterface } from 'node:readline';
import { limits } from './limits.ts';

/** A message from a program to its parent, such as `{ type: 'state', state: 'ready', port: 8080 }`. */
export interface IpcMessage {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** A child process that is controlled through IPC messages. It exits when its parent is gone. */
export class IpcChildProcess {
  readonly #child: ChildProcess;
  readonly #name: string;
  readonly #messages: IpcMessage[] = [];
  readonly #lastLines: string[] = [];
  readonly #news = new EventEmitter();

  constructor(file: string, env: Readonly<Record<string, string>>) {
    this.#name = file;
    const { PATH = '', HOME = '', NODE_COMPILE_CACHE } = process.env;
    const cache = NODE_COMPILE_CACHE === undefined ? {} : { NODE_COMPILE_CACHE };
    // The rest of the environment is withheld, so that no key or address reaches the program by accident.
    this.#child = fork(file, [], { env: { PATH, HOME, ...cache, ...env }, execArgv: [], silent: true });
    this.#child.on('message', (message) => {
      this.#messages.push(message as IpcMessage);
      this.#news.emit('news');
    });
    this.#child.once('exit', () => this.#news.emit('news'));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      createInterface({ input: stream as NodeJS.ReadableStream }).on('line', (line) => {
        this.#lastLines.push(line);
        if (this.#lastLines.length > limits.linesKept) this.#lastLines.shift();
      });
    }
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  tell(message: object): void {
    this.#child.send(message);
  }

  /** Resolves to the first matching message, whether it has already arrived or not. */
  async heard(isMeant: (message: IpcMessage) => boolean): Promise<IpcMessage> {
    const signal = AbortSignal.timeout(limits.messageWaitMs);
    for (;;) {
      const found = this.#messages.find(isMeant);
      if (found !== undefined) return found;
      if (this.hasEnded || signal.aborted) {
        const what = this.hasEnded ? 'ended' : 'said nothing';
        throw new Error(`${this.#name} ${what}:\n${this.#lastLines.join('\n')}`);
      }
      await once(this.#news, 'news', { signal }).catch(() => {});
    }
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** `kill -9`; resolves when the process is gone, and with it its connections. */
  async kill(): Promise<void> {
    if (this.hasEnded) return;
    const exited = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await exited;
  }
}
