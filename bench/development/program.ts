import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { on, once } from 'node:events';
import path from 'node:path';
import { createInterface, type Interface } from 'node:readline';
import type { Readable } from 'node:stream';
import { must } from 'holdfast/std';
import { cpuUsOf } from '../measure/child.ts';

const lineWaitMs = 300_000;

/** A Node program that runs in a project, and serves HTTP at `port`. */
export class ProjectProgram implements AsyncDisposable {
  readonly #child: ChildProcessByStdio<null, Readable, null>;
  readonly #exited: Promise<unknown>;
  readonly #lines: Interface;
  readonly #port: number;

  constructor(project: string, words: readonly string[], port: number, variables: NodeJS.ProcessEnv = {}) {
    // The floor gets the compile cache that Holdfast turns on by itself.
    const NODE_COMPILE_CACHE = path.join(project, 'node_modules/.cache/holdfast/compiled');
    const env = { ...process.env, NODE_COMPILE_CACHE, ...variables };
    this.#child = spawn(process.execPath, words, {
      cwd: project,
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#exited = once(this.#child, 'exit');
    this.#lines = createInterface({ input: this.#child.stdout });
    this.#port = port;
  }

  get cpuMs(): number {
    return cpuUsOf(must(this.#child.pid, 'a process')) / 1_000;
  }

  /** Resolves to the milliseconds from now until it has printed `count` lines that match. */
  async msUntil(pattern: RegExp, count = 1): Promise<number> {
    const startMs = performance.now();
    const options = { close: ['close'], signal: AbortSignal.timeout(lineWaitMs) };

    let seen = 0;
    for await (const [line] of on(this.#lines, 'line', options)) {
      if (pattern.test(line)) seen += 1;
      if (seen === count) return performance.now() - startMs;
    }
    throw new Error(`${this.#child.spawnargs.join(' ')} ended before it printed ${pattern}.`);
  }

  /** Throws unless the request succeeds. With `json`, it is a POST. */
  async request(target: string, json?: object): Promise<void> {
    const init = json && { method: 'POST', body: JSON.stringify(json) };
    const response = await fetch(`http://127.0.0.1:${this.#port}${target}`, init);
    const text = await response.text();
    if (!response.ok) throw new Error(`${target} gave ${response.status}: ${text}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill();
    await this.#exited;
  }
}
