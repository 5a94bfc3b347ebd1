import { describe, expect, it, vi } from 'vitest';
import {
  connectToRedis,
  deleteRedisKeysWithPrefix,
  redisUrl,
  uniqueKeyPrefix,
} from '../testing/redis-under-test.ts';
import type { FakeHealthProbeTarget } from './testing/classic-under-test.ts';
import { expectLabRegistrationsApart } from './testing/lab-acceptance.ts';
import { type ProcessFixture, testWithProcesses } from './testing/process-stage.ts';
import type { SpawnedRegistry } from './testing/spawned-registry.ts';

const patience = { timeout: 60_000, interval: 20 };

async function unregister(registry: SpawnedRegistry, service: string): Promise<void> {
  const [instance] = await registry.listed(service);
  const path = `/v1/services/${service}/instances/${instance?.id}?incarnation=${instance?.incarnation}`;
  expect(await registry.ask('DELETE', path)).toMatchObject({ status: 200, body: { removed: true } });
}

/** Waits until the server has received `more` further probes. */
function probed(server: FakeHealthProbeTarget, more: number): Promise<void> {
  const before = server.requests.length;
  return vi.waitFor(() => expect(server.requests.length).toBeGreaterThanOrEqual(before + more), patience);
}

/** Returns the expiry time of an instance's lease on the lease clock, or 0 if it has none. */
async function leaseEnd(env: Record<string, string>, service: string, { host }: FakeHealthProbeTarget) {
  const redis = await connectToRedis();
  const end = await redis.zScore(`${env.HOLDFAST_REDIS_PREFIX}leases`, `${service}/${service}@${host}`);
  redis.destroy();
  return end ?? 0;
}

// These tests use the Redis at 127.0.0.1:6379, with a key prefix of their own.
describe('registry processes on one Redis', { concurrent: true }, () => {
  const shared = (play: (stage: ProcessFixture, env: Record<string, string>) => Promise<void>) =>
    testWithProcesses(async (stage) => {
      const prefix = uniqueKeyPrefix();
      try {
        await play(stage, {
          AUTH: 'lab',
          HOLDFAST_REGISTRY_REDIS_URL: redisUrl,
          HOLDFAST_REDIS_PREFIX: prefix,
        });
      } finally {
        await stage.close();
        await deleteRedisKeysWithPrefix(prefix);
      }
    });

  it('keep the registrations of a lab apart', shared(expectLabRegistrationsApart));

  it(
    'another registry keeps probing the instances of a killed one until they are deregistered',
    shared(async (stage, env) => {
      const [one, two] = [stage.spawn(env), stage.spawn(env)];
      await Promise.all([one.address(), two.address()]);
      const witness = await stage.registered(one, 'witness');
      const chat = await stage.registered(one, 'chat');
      const before = await two.listed('chat');
      expect(before).toHaveLength(1);
      await one.kill();
      const endBefore = await leaseEnd(env, 'chat', chat);
      expect(endBefore).toBeGreaterThan(0);
      // Only the second registry can renew the lease now.
      await vi.waitFor(
        async () => expect(await leaseEnd(env, 'chat', chat)).toBeGreaterThan(endBefore),
        patience,
      );
      expect(await two.listed('chat')).toEqual(before);

      await unregister(two, 'chat');
      const third = stage.spawn(env);
      await vi.waitFor(
        () => expect(third.output).toMatch(/probing what was registered earlier.* instances=1/),
        patience,
      );
      const asked = chat.requests.length;
      await probed(witness, 4);
      expect(chat.requests.length).toBe(asked);
      expect([await two.listed('chat'), await third.listed('chat')]).toEqual([[], []]);
      expect(await third.listed('witness')).toHaveLength(1);
      for (const registry of [two, third]) expect(registry.output).not.toMatch(/ERROR|FATAL/);
    }),
  );

  it(
    'all registries stop probing an instance deregistered at one that has not seen it yet',
    shared(async (stage, env) => {
      const [one, two] = [stage.spawn(env), stage.spawn(env)];
      await Promise.all([one.address(), two.address()]);
      const witness = await stage.registered(one, 'witness');
      const chat = await stage.registered(one, 'chat');
      await unregister(two, 'chat');
      await vi.waitFor(() => expect(one.output).toMatch(/probed no more.* of=chat /), patience);
      const asked = chat.requests.length;
      await probed(witness, 4);
      expect(chat.requests.length).toBe(asked);
      expect([await one.listed('chat'), await two.listed('chat')]).toEqual([[], []]);
    }),
  );
});
