import { type ChildProcess, spawn } from 'node:child_process';
import type { DatabaseReport } from '../../application/service/index.ts';
import type { ProcessSpec } from '../../operations/topology/index.ts';
import { limits } from '../limits.ts';
import { nodeArguments } from '../up/driver/launch.ts';

interface ReportMessage {
  readonly type?: unknown;
  readonly report: DatabaseReport;
  /** The process waits for another service, instead of exiting. */
  readonly isIdle?: boolean;
}

/** A process that carries out a database command, for one service or for several in turn. */
export class DatabaseCommandProcess {
  readonly #child: ChildProcess;
  readonly #closed: Promise<string>;
  #environment: NodeJS.ProcessEnv;
  #stderr = '';
  #isIdle = true;

  constructor(spec: ProcessSpec, cwd: string, env: NodeJS.ProcessEnv) {
    const child = spawn(process.execPath, nodeArguments(spec), {
      cwd,
      env,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      windowsHide: true,
    });
    this.#child = child;
    this.#environment = env;

    child.stderr?.on('data', (data: Buffer) => {
      this.#stderr = `${this.#stderr}${data}`.slice(-limits.databaseErrorLengthMax);
    });
    child.on('error', (error) => {
      this.#stderr ||= error.message;
    });
    this.#closed = new Promise((resolve) => {
      child.on('close', (code, signal) => {
        this.#isIdle = false;
        resolve(this.#stderr.trim() || `It exited with ${code ?? signal}.`);
      });
    });
  }

  get isIdle(): boolean {
    return this.#isIdle;
  }

  /** Gives a shared process the environment of its next service. */
  proceedWith(environment: NodeJS.ProcessEnv): void {
    const names = Object.keys({ ...this.#environment, ...environment });
    const changed = names.filter((name) => environment[name] !== this.#environment[name]);
    this.#environment = environment;
    this.#stderr = '';
    this.#child.send(Object.fromEntries(changed.map((name) => [name, environment[name] ?? null])));
  }

  /** Resolves when the process is idle again, or has exited. */
  async report(): Promise<DatabaseReport> {
    const idle = Promise.withResolvers<string>();
    let report: DatabaseReport | undefined;
    this.#isIdle = false;

    const timer = setTimeout(() => {
      const seconds = limits.databaseStartMs / 1_000;
      const error = `It did not call runService within ${seconds} s. Name the services that do.`;
      report = { kind: 'failed', error };
      this.#child.kill('SIGKILL');
    }, limits.databaseStartMs);
    const onMessage = (message: ReportMessage | null): void => {
      if (message?.type !== 'database') return;
      clearTimeout(timer);
      if (message.report.kind !== 'started') report = message.report;
      this.#isIdle = message.isIdle === true;
      if (this.#isIdle) idle.resolve('');
    };

    this.#child.on('message', onMessage);
    const error = await Promise.race([idle.promise, this.#closed]);
    this.#child.off('message', onMessage);
    clearTimeout(timer);
    return report ?? { kind: 'failed', error };
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
