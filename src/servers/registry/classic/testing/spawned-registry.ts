import { join } from 'node:path';
import { TestProcess } from '../../../../foundation/host/testing/index.ts';

const main = join(import.meta.dirname, '..', '..', 'main.ts');

/** A registry in its own process, which can be killed. */
export class SpawnedRegistry extends TestProcess {
  readonly #usesRedis: boolean;

  /** Starts the registry on a free port. */
  constructor(env: Record<string, string>) {
    super([main], { env: { PORT: '0', HOLDFAST_REGISTRY: 'none', ...env } });
    this.#usesRedis = 'HOLDFAST_REGISTRY_REDIS_URL' in env;
  }

  /** Resolves to the address once the registry listens and has reached its Redis, which can be later. */
  async address(): Promise<string> {
    const listening = await this.line(/listening .*address=http:\S+/);
    if (this.#usesRedis) await this.line(/Redis is reached/);
    return /address=(http:\S+)/.exec(listening)?.[1] ?? '';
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
}
