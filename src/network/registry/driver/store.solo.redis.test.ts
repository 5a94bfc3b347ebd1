import { after } from '../../../foundation/host/index.ts';
import type { StoreEvent } from '../store.ts';
import {
  connectToRedis,
  isolatedRedisAddress,
  removeRedisKeysWithPrefix,
  testHost,
} from '../testing/redis.ts';
import { defineRegistryStoreTests } from '../testing/store-acceptance.ts';
import { RedisStore } from './redis-store.ts';

const holdMs = 3_000;
const recoverMs = 1_000;

// Uses the Redis at 127.0.0.1:6379, with a unique key prefix. Runs alone, because it renews leases of one
// second in real time.
defineRegistryStoreTests('Redis', async (options = {}) => {
  (await connectToRedis()).destroy();
  const address = isolatedRedisAddress();
  const events: StoreEvent[] = [];
  const open = async (): Promise<RedisStore> => {
    const settings = { massExpiryHoldMs: holdMs, massExpiryRecoverMs: recoverMs, ...options };
    const store = new RedisStore({
      ...settings,
      host: testHost,
      address,
      observe: (event) => events.push(event),
    });
    await store.begun();
    return store;
  };
  const pass = (ms: number): Promise<void> => after(testHost.clock, ms);
  let store = await open();
  return {
    get store() {
      return store;
    },
    events,
    holdMs,
    recoverMs,
    pass,
    until: async (condition, what) => {
      const endMs = testHost.clock.nowMs() + 20_000;
      while (!condition()) {
        if (testHost.clock.nowMs() > endMs) throw new Error(`Waited in vain: ${what}.`);
        await pass(2);
      }
    },
    // With no registry running, nothing calls Redis, which is how this store stalls.
    stall: async (ms) => {
      store.close();
      await pass(ms);
      store = await open();
    },
    close: async () => {
      store.close();
      await removeRedisKeysWithPrefix(address);
    },
  };
});
