import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { fastStartArguments } from '../../../../application/service/testing/index.ts';

const main = join(import.meta.dirname, '..', '..', 'main.ts');
const patience = { timeout: 30_000, interval: 20 };

/** A registry in its own process, which can be killed. */
export class SpawnedRegistry {
  readonly child: ChildProcess;
  readonly #usesRedis: boolean;
  output = '';

  /** Starts the registry on a free port, with exactly this environment. */
  constructor(env: Record<string, string>) {
    this.#usesRedis = 'REDIS_URL' in env;
    const { PATH, NODE_COMPILE_CACHE } = process.env;
    this.child = spawn(process.execPath, [...fastStartArguments, main], {
      env: { PATH, NODE_COMPILE_CACHE, PORT: '0', HOLDFAST_REGISTRY: 'none', ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (text: Buffer) => {
        this.output += text;
      });
    }
  }

  /** Resolves to the address once the registry listens and has reached its Redis, which can be later. */
  async address(): Promise<string> {
    const listening = () => expect(this.output).toMatch(/listening .*address=http:\S+/);
    await vi.waitFor(listening, patience);
    if (this.#usesRedis)
      await vi.waitFor(() => expect(this.output).toContain('Redis is reached'), patience);
    return /address=(http:\S+)/.exec(this.output)?.[1] ?? '';
  }

  async ask(method: string, path: string, body?: unknown): Promise<{ status: number; body: unknown }> {
    const answer = await fetch(`${await this.address()}${path}`, {
      method,
      body: JSON.stringify(body) ?? null,
    });
    return { status: answer.status, body: await answer.json() };
  }

  /** Lists the id and incarnation of each instance of a service. */
  async listed(service: string): Promise<readonly { readonly id: string; readonly incarnation: string }[]> {
    const { body } = await this.ask('GET', `/v1/services/${service}`);
    return (body as { instances: { id: string; incarnation: string }[] }).instances;
  }

  /** Sends SIGKILL, so that the registry cannot notify clients or save state. */
  async kill(): Promise<void> {
    const { child } = this;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, 'exit');
    child.kill('SIGKILL');
    await exited;
  }
}
