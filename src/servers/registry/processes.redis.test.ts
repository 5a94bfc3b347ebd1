import path from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { TestProcess } from '../../foundation/host/testing/index.ts';
import { RegistryClientUnderTest, testInstance } from './testing/client-under-test.ts';
import {
  connectToRedis,
  deleteRedisKeysWithPrefix,
  redisUrl,
  uniqueKeyPrefix,
} from './testing/redis-under-test.ts';
import { RawWatchClient } from './testing/registry-under-test.ts';

// These tests use the Redis at 127.0.0.1:6379, with a key prefix of their own.
const main = path.join(import.meta.dirname, 'main.ts');
const processes: RegistryProcess[] = [];
const clients: RegistryClientUnderTest[] = [];
const watches: RawWatchClient[] = [];
let prefix = '';

beforeAll(async () => {
  (await connectToRedis()).destroy();
});

beforeEach(() => {
  prefix = uniqueKeyPrefix();
});

afterEach(async () => {
  for (const watch of watches.splice(0)) watch.break();
  await Promise.all(clients.splice(0).map(({ client }) => client.close()));
  await Promise.all(processes.splice(0).map((one) => one.kill()));
  await deleteRedisKeysWithPrefix(prefix);
});

/** A registry in its own process, as in production. */
class RegistryProcess {
  readonly #process: TestProcess;
  readonly port: number;

  private constructor(started: TestProcess, port: number) {
    this.#process = started;
    this.port = port;
  }

  static async start(port = 0): Promise<RegistryProcess> {
    const env = {
      ...process.env,
      PORT: String(port),
      HOLDFAST_REGISTRY_REDIS_URL: redisUrl,
      HOLDFAST_REDIS_PREFIX: prefix,
    };
    const started = new TestProcess([main], { env, ipc: true });
    const ready = await started.message(({ state }) => state === 'ready');
    const registry = new RegistryProcess(started, Number(ready.port));
    processes.push(registry);
    // A registry listens without Redis if connecting takes long, and responds 503 until it has its list.
    await expect.poll(async () => (await fetch(`${registry.address}/v1/services`)).status).toBe(200);
    return registry;
  }

  get address(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.#process.stop(signal);
  }

  watch(lastEventId?: string): RawWatchClient {
    const watch = new RawWatchClient(`${this.address}/v1/watch`, lastEventId);
    watches.push(watch);
    return watch;
  }

  async put(id: string): Promise<number> {
    const body = { incarnation: 'i1', host: '127.0.0.1', port: 8080, state: 'ready', leaseMs: 60_000 };
    const answer = await fetch(`${this.address}/v1/services/a/instances/${id}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    expect(answer.status).toBe(200);
    return ((await answer.json()) as { revision: number }).revision;
  }
}

const until = (check: () => void | Promise<void>): Promise<void> =>
  vi.waitFor(check, { timeout: 60_000, interval: 10 });
const names = (watch: RawWatchClient): string[] => watch.events.map(({ event }) => event);
const revisions = (watch: RawWatchClient): number[] =>
  watch.events.filter(({ event }) => event === 'change').map(({ data }) => data.revision);

function startClient(registries: readonly RegistryProcess[], watch = 'a'): RegistryClientUnderTest {
  const client = new RegistryClientUnderTest(
    registries.map(({ address }) => address),
    { watch },
  );
  clients.push(client);
  return client;
}

describe('two registries on one Redis', () => {
  it('a watch resumes at the other registry, and after both have restarted', async () => {
    const [one, two] = await Promise.all([RegistryProcess.start(), RegistryProcess.start()]);
    const watch = one.watch();
    const elsewhere = two.watch();
    await until(() => expect([names(watch), names(elsewhere)]).toEqual([['snapshot'], ['snapshot']]));
    expect(await one.put('a-1')).toBe(1);
    await until(() => expect(revisions(elsewhere)).toEqual([1]));
    await until(() => expect(revisions(watch)).toEqual([1]));

    await one.kill();
    await until(() => expect(watch.closed).toBe(true));
    expect(await two.put('a-2')).toBe(2);
    const resumed = two.watch(watch.lastEventId);
    expect(await two.put('a-3')).toBe(3);
    await until(() => expect(revisions(resumed)).toEqual([2, 3]));
    expect(names(resumed)).not.toContain('snapshot');

    await two.kill('SIGTERM');
    const [third, fourth] = await Promise.all([RegistryProcess.start(), RegistryProcess.start()]);
    expect(await third.put('a-4')).toBe(4);
    const again = fourth.watch(resumed.lastEventId);
    expect(await third.put('a-5')).toBe(5);
    await until(() => expect(revisions(again)).toEqual([4, 5]));
    expect(names(again)).not.toContain('snapshot');
  });

  it("a client's view stays stable when one registry dies and when both restart", async () => {
    const both = await Promise.all([RegistryProcess.start(), RegistryProcess.start()]);
    const [one, two] = both;
    const owner = startClient(both, 'other');
    const announcement = owner.client.announce(testInstance('a-1'), 'a');
    const watcher = startClient(both);
    await until(() => expect(watcher.shown).toBe('a-1'));
    announcement.setState('draining');
    await until(() => expect(watcher.shown).toBe('a-1:draining'));
    const before = watcher.views.length;
    await one.kill();
    await until(() => expect(watcher.eventTypes()).toContain('watch-lost'));
    await two.put('a-2');
    await until(() => expect(watcher.shown).toBe('a-1:draining a-2'));
    await two.kill();
    await Promise.all(both.map(({ port }) => RegistryProcess.start(port)));
    announcement.setState('ready');
    await until(() => expect(watcher.shown).toBe('a-1 a-2'));
    expect(watcher.history.slice(before)).toEqual(['a-1:draining a-2', 'a-1 a-2']);
    expect(owner.eventTypes()).not.toContain('superseded');
  });
});
