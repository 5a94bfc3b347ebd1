import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import type { RedisStore } from '../../../network/registry/index.ts';
import {
  deleteRedisKeysWithPrefix,
  openTestRedisStore,
  redisPort,
  uniqueKeyPrefix,
} from '../testing/redis-under-test.ts';
import { testHost } from '../testing/registry-under-test.ts';
import { ProbedInstanceRegistry } from './classic-registry.ts';
import { RedisRegistrationStore } from './redis-enrolments.ts';
import { parseInstanceRegistration } from './registration.ts';
import { FakeHealthProbeTarget } from './testing/classic-under-test.ts';
import { listStoredRegistrations, testInstanceRegistration } from './testing/enrolments-acceptance.ts';
import { FaultyRedisProxy } from './testing/redis-between.ts';

// These tests use the Redis at 127.0.0.1:6379, with a key prefix of their own.
const patience = { timeout: 60_000, interval: 20 };
const log = createLogger({ format: 'text', level: 'info', write: () => {} });
const nothingLost = () => expect.unreachable('Redis loses nothing here');
let prefix: string;
let way: FaultyRedisProxy;
let stores: RedisStore[];
let server: FakeHealthProbeTarget;
let classic: ProbedInstanceRegistry;
let elsewhere: RedisRegistrationStore;

beforeEach(async () => {
  prefix = uniqueKeyPrefix();
  way = await FaultyRedisProxy.start(redisPort);
  server = await FakeHealthProbeTarget.start();
  const store = await openTestRedisStore(prefix, way.url);
  const direct = await openTestRedisStore(prefix);
  stores = [store, direct];
  elsewhere = new RedisRegistrationStore(direct, nothingLost);
  // Run the script once first. A new Redis has not cached it, so the response that the test drops would only
  // be a NOSCRIPT error.
  await elsewhere.add(testInstanceRegistration(1));
  await elsewhere.remove(testInstanceRegistration(1));
  const enrolments = new RedisRegistrationStore(store, nothingLost);
  classic = await ProbedInstanceRegistry.start({ host: testHost, log, store, enrolments, refreshMs: 250 });
});

afterEach(async () => {
  classic.close();
  for (const store of stores) store.close();
  await way.close();
  await server.die();
  await deleteRedisKeysWithPrefix(prefix);
});

const keptElsewhere = async (): Promise<readonly string[]> =>
  (await listStoredRegistrations({ enrolments: elsewhere, settle: (result) => result })).map(
    ({ id }) => id,
  );

describe('a registration whose Redis response is lost', () => {
  it('rejects and rolls back the registration, and accepts a retry', async () => {
    const registration = parseInstanceRegistration({ host: server.host, type: 'authen' });
    way.loseAnswers();
    const refused = await classic.register(registration);
    expect(refused).toMatchObject({ result: 'failed', noRoom: false, isUnsure: true });
    expect(await keptElsewhere()).toEqual([registration.id]);
    way.heal();
    await vi.waitFor(async () => expect(await keptElsewhere()).toEqual([]), patience);
    await vi.waitFor(
      async () => expect(await classic.register(registration)).toEqual({ result: 'registered' }),
      patience,
    );
    expect(await keptElsewhere()).toEqual([registration.id]);
  });
});
