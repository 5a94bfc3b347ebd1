import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { limits, RedisStore, redisAddress } from '../../../network/registry/index.ts';
import {
  connectToRedis,
  deleteRedisKeysWithPrefix,
  openTestRedisStore,
  redisPort,
  uniqueKeyPrefix,
} from '../testing/redis-under-test.ts';
import { testHost } from '../testing/registry-under-test.ts';
import { RedisRegistrationStore } from './redis-enrolments.ts';
import {
  checkRegistrationLimit,
  listStoredRegistrations,
  registrationStoreAcceptance,
  testInstanceRegistration,
} from './testing/enrolments-acceptance.ts';
import { FaultyRedisProxy } from './testing/redis-between.ts';

// These tests use the Redis at 127.0.0.1:6379, with a key prefix of their own.
const settle = <T>(result: Promise<T>): Promise<T> => result;
const nothingLost = () => expect.unreachable('Redis loses nothing here');
let tests: Awaited<ReturnType<typeof connectToRedis>>;

beforeAll(async () => {
  tests = await connectToRedis();
});

afterAll(() => tests?.destroy());

registrationStoreAcceptance('in Redis', async () => {
  const prefix = uniqueKeyPrefix();
  const stores = [await openTestRedisStore(prefix)];
  const reopen = async () => {
    const store = await openTestRedisStore(prefix);
    stores.push(store);
    return new RedisRegistrationStore(store, nothingLost);
  };
  const close = async () => {
    for (const store of stores) store.close();
    await deleteRedisKeysWithPrefix(prefix);
  };
  return { enrolments: await reopen(), reopen, settle, close };
});

describe('enrolments in Redis', () => {
  let prefix = '';
  const stores: RedisStore[] = [];
  const lost: number[] = [];
  let between: FaultyRedisProxy | undefined;

  afterEach(async () => {
    for (const store of stores.splice(0)) store.close();
    lost.length = 0;
    await between?.close();
    between = undefined;
    await deleteRedisKeysWithPrefix(prefix);
    prefix = '';
  });

  async function open(url?: string): Promise<RedisRegistrationStore> {
    if (prefix === '') prefix = uniqueKeyPrefix();
    const store = await openTestRedisStore(prefix, url);
    stores.push(store);
    return new RedisRegistrationStore(store, (putBack) => lost.push(putBack));
  }

  /** Opens a store that reaches Redis through a fault-injecting proxy. */
  async function openThrough(): Promise<readonly [RedisRegistrationStore, FaultyRedisProxy]> {
    between = await FaultyRedisProxy.start(redisPort);
    return [await open(between.url), between];
  }

  const idsKept = async (enrolments: RedisRegistrationStore): Promise<readonly number[]> =>
    (await listStoredRegistrations({ enrolments, settle })).map(({ port }) => port);

  it('refuses enrolments beyond enrolmentsMax', async () => {
    await checkRegistrationLimit({ enrolments: await open(), settle });
  });

  it('enforces one limit across registries that add concurrently', async () => {
    const both = [await open(), await open()];
    const { enrolmentsMax } = limits;
    const outcomes = await Promise.all(
      Array.from({ length: enrolmentsMax + 20 }, (_, index) =>
        both[index % 2]?.add(testInstanceRegistration(1 + index)),
      ),
    );
    expect(outcomes.filter((outcome) => outcome?.result === 'added')).toHaveLength(enrolmentsMax);
    expect(outcomes.filter((outcome) => outcome?.result === 'full')).toHaveLength(20);
    for (const enrolments of both) expect(await idsKept(enrolments)).toHaveLength(enrolmentsMax);
  });

  it('makes an enrolment immediately visible and removable at every registry', async () => {
    const [one, other] = [await open(), await open()];
    await one.add(testInstanceRegistration(1));
    expect(await listStoredRegistrations({ enrolments: other, settle })).toEqual([
      testInstanceRegistration(1),
    ]);
    await other.add(testInstanceRegistration(1, 'i2'));
    expect(await one.remove(testInstanceRegistration(1))).toEqual({ result: 'absent' });
    expect(await one.remove(testInstanceRegistration(1, 'i2'))).toEqual({ result: 'removed' });
    expect(await idsKept(other)).toEqual([]);
  });

  it('times out when Redis does not respond, and reports that the outcome is unknown', async () => {
    const [enrolments, way] = await openThrough();
    await enrolments.add(testInstanceRegistration(1));
    way.loseAnswers();
    const startMs = performance.now();
    expect(await enrolments.add(testInstanceRegistration(2))).toEqual({
      result: 'failed',
      noRoom: false,
      isUnsure: true,
      why: expect.stringMatching(/^Redis at 127\.0\.0\.1:\d+ did not respond within 800 ms \(it may have/),
    });
    expect(performance.now() - startMs).toBeLessThan(limits.storeCommandMs + 1_000);
    // After the timeout, further commands fail without being sent.
    for (const outcome of await Promise.all([
      enrolments.add(testInstanceRegistration(3)),
      enrolments.remove(testInstanceRegistration(1)),
      enrolments.list(),
    ])) {
      expect(outcome).toEqual({
        result: 'failed',
        noRoom: false,
        why: expect.stringMatching(/^Redis at .*\w$/),
      });
    }
    const elsewhere = await open();
    expect(await idsKept(elsewhere)).toEqual([1, 2]);
    way.heal();
    await vi.waitFor(async () => expect(await idsKept(enrolments)).toEqual([1, 2]), { timeout: 60_000 });
  });

  it('fails immediately when Redis refuses connections', async () => {
    prefix = uniqueKeyPrefix();
    const address = redisAddress('redis://127.0.0.1:1', prefix);
    const store = new RedisStore({ host: testHost, address });
    stores.push(store);
    const enrolments = new RedisRegistrationStore(store, nothingLost);
    await vi.waitFor(
      async () =>
        expect(await enrolments.add(testInstanceRegistration(1))).toEqual({
          result: 'failed',
          noRoom: false,
          why: expect.stringMatching(/^Redis at 127\.0\.0\.1:1 cannot be used: .*ECONNREFUSED/),
        }),
      60_000,
    );
    expect(await enrolments.list()).toMatchObject({ result: 'failed' });
  });

  it('restores the enrolments when a registry notices that Redis has lost them', async () => {
    const [one, other] = [await open(), await open()];
    await one.add(testInstanceRegistration(1));
    await one.add(testInstanceRegistration(2));
    await one.remove(testInstanceRegistration(2));
    expect(await idsKept(other)).toEqual([1]);
    await tests.del(`${prefix}enrolments`);
    expect(await other.add(testInstanceRegistration(3))).toEqual({ result: 'added' });
    expect(await idsKept(one)).toEqual([1, 3]);
    expect(lost).toEqual([1]);
    // A removed registration is not restored, even by a registry that still remembers it.
    await tests.del(`${prefix}enrolments`);
    expect(await other.remove(testInstanceRegistration(1))).toEqual({ result: 'removed' });
    expect(await idsKept(one)).toEqual([3]);
  });

  it('reports damage when an entry in Redis is invalid', async () => {
    const enrolments = await open();
    await enrolments.add(testInstanceRegistration(1));
    const damaged = JSON.stringify({ ...testInstanceRegistration(2), host: 'http://evil.example' });
    await tests.hSet(`${prefix}enrolments`, 'authen@127.0.0.1:2', damaged);
    expect(await enrolments.list()).toEqual({
      result: 'failed',
      noRoom: false,
      why: expect.stringMatching(/^the registrations in Redis are damaged: host: /),
    });
  });
});
