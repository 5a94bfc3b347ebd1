import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { fastStartArguments } from '../../../application/service/testing/index.ts';

const main = path.resolve(import.meta.dirname, '../main.ts');

/** The registry as a process of its own, which can be killed and started again at its port. */
export class RegistryProcess {
  #child: ChildProcess | undefined;
  #port = 0;

  static async start(): Promise<RegistryProcess> {
    const registry = new RegistryProcess();
    await registry.startAgain();
    return registry;
  }

  get address(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  /** Restarts the registry on the same port, and resolves when it is ready. */
  async startAgain(): Promise<void> {
    const { PATH, NODE_COMPILE_CACHE } = process.env;
    const child = spawn(process.execPath, [...fastStartArguments, main], {
      env: { PATH, NODE_COMPILE_CACHE, PORT: String(this.#port), LOG_LEVEL: 'warn' },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child = child;
    this.#port = await new Promise((resolve, reject) => {
      child.once('exit', () => reject(new Error('The registry ended before it was ready.')));
      child.on('message', (message) => {
        const { state, port } = message as { readonly state?: string; readonly port: number };
        if (state === 'ready') resolve(port);
      });
    });
  }

  /** Sends SIGKILL, so that the registry cannot notify clients or save state. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
}
