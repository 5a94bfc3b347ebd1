import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/** A running `docker compose` command. */
export interface ComposeProcess {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Rejects with a `HoldfastError` that quotes standard error, unless the command succeeds. */
  readonly done: Promise<void>;
}

/** A row of `docker compose ps`. `Health` is empty without a health check. */
export type ComposeContainer = Readonly<Record<'Project' | 'Service' | 'State' | 'Health', string>>;

/** Runs `docker compose` in a project's folder. Variables such as `COMPOSE_FILE` apply as usual. */
export class DockerCompose {
  readonly folder: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #detached: boolean;

  /** With `ignoresCtrlC`, the terminal's signal does not reach the commands, so they finish. */
  constructor(folder: string, environment: NodeJS.ProcessEnv, { ignoresCtrlC = false } = {}) {
    this.#detached = ignoresCtrlC && process.platform !== 'win32';
    this.folder = folder;
    this.#environment = environment;
  }

  start(args: readonly string[]): ComposeProcess {
    const child = spawn('docker', ['compose', ...args], {
      cwd: this.folder,
      env: this.#environment,
      detached: this.#detached,
    });
    let errors = '';
    child.stderr.on('data', (chunk) => {
      errors = (errors + chunk).slice(-limits.quotedErrorLengthMax);
    });
    // A write error is ignored, because the exit code says why the command stopped reading.
    child.stdin.on('error', () => {});
    const done = new Promise<void>((resolve, reject) => {
      child.once('error', ({ message }) => {
        const advice = `docker cannot be run (${message}). Install Docker with its Compose plugin.`;
        reject(new HoldfastError('failed_precondition', advice));
      });
      child.once('close', (code, signal) => {
        if (code === 0) return resolve();
        const why = errors.trim() || `it ended with ${signal ?? `code ${code}`}.`;
        reject(new HoldfastError('unavailable', `docker compose ${args[0]} failed: ${why}`));
      });
    });
    // Avoids an unhandled rejection, because callers await `done` only after the streams.
    done.catch(() => {});
    return { stdin: child.stdin, stdout: child.stdout, done };
  }

  /** Resolves to the command's standard output. */
  async run(...args: string[]): Promise<string> {
    const { stdin, stdout, done } = this.start(args);
    stdin.end();
    const [output] = await Promise.all([text(stdout), done]);
    return output;
  }

  /** Lists the containers that are not stopped, of these services or of all. */
  async containers(...services: string[]): Promise<ComposeContainer[]> {
    const output = (await this.run('ps', '--format', 'json', ...services)).trim();
    // Compose before 2.21 prints one array, and later versions one object a line.
    const rows: ComposeContainer[] = output
      .split('\n')
      .flatMap((line) => (line === '' ? [] : JSON.parse(line)));
    return rows.filter(({ State }) => !['created', 'exited', 'dead'].includes(State));
  }

  /** Returns the state of each container that is not stopped, such as `running` or `paused`, by service. */
  async states(): Promise<Map<string, string>> {
    return new Map((await this.containers()).map(({ Service, State }) => [Service, State]));
  }
}
