import { type Database, openDatabase } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLogger } from '../../../../../src/foundation/telemetry/index.ts';
import type { ChatUser } from '../../../user-lookup.ts';
import { UserChangeRepository } from '../../changed-users.ts';
import { UserDirectory } from '../../people.ts';
import { type ChatTables, migrations } from '../../schema.ts';
import { openUserCache, type UserCache } from '../user-cache.ts';

type Place = Parameters<typeof openUserCache>[0];

/** Three shards, the last of which a test can disconnect. */
export interface CacheShardFixture {
  /** The shards as each of two chat instances sees them. */
  readonly places: readonly [Place, Place];
  /** Returns the last shard's entry for a user. */
  inLast(id: number): Promise<unknown>;
  /** Makes the last shard unreachable. */
  takeAway(): Promise<void>;
  /** Makes the last shard reachable again, with its old contents. */
  bringBack(): Promise<void>;
  /** Makes the last shard accept requests without responding. */
  silence(): void;
  stop(): Promise<void>;
}

const host = nodeHost({ faultsAllowed: false });
const ids = Array.from({ length: 30 }, (_, index) => index + 1);

/** Acceptance tests of the user cache, for any kind of shard. */
export function userCacheAcceptance(name: string, startNodes: () => Promise<CacheShardFixture>): void {
  let nodes: CacheShardFixture;
  let database: Database<ChatTables>;
  let changedUsers: UserChangeRepository;
  let caches: UserCache[];
  let logged: string[];
  /** Each user's current session in authen, by user id. */
  let sessions: Map<number, number>;

  /** Returns one instance's user lookup, with the ids that it had to fetch from authen. */
  function peopleAt(view: 0 | 1) {
    const asked: number[] = [];
    const check = async (id: number): Promise<ChatUser | undefined> => {
      asked.push(id);
      const session = sessions.get(id);
      const names = { firstName: 'Anna', lastName: 'Dunn', userType: 'customer' };
      return session === undefined ? undefined : { id, ...names, session };
    };
    const people = new UserDirectory(check, caches[view] as UserCache);
    /** Looks up all users and returns their sessions. */
    const findAll = async () => {
      asked.length = 0;
      return Promise.all(ids.map(async (id) => (await people.find(id))?.session));
    };
    return { people, asked, findAll };
  }

  /** Ends these users' sessions and notifies chat. */
  async function change(changed: readonly number[]): Promise<void> {
    for (const id of changed) sessions.set(id, 1);
    const last = await changedUsers.last();
    await changedUsers.take(
      changed.map((id, index) => ({ id, session: 1, at: last + index + 1, untilMs: 0 })),
    );
  }

  beforeEach(async () => {
    logged = [];
    sessions = new Map(ids.map((id) => [id, 0]));
    nodes = await startNodes();
    database = await openDatabase({ file: ':memory:' }, { host, schema: { owner: 'chat', migrations } });
    changedUsers = new UserChangeRepository(database);
    const write = (line: string) => logged.push(line);
    const log = createLogger({ format: 'text', level: 'info', service: 'chat', write });
    caches = await Promise.all(
      nodes.places.map((each) => openUserCache(each, changedUsers, { host, log })),
    );
    const shards = nodes.places.flatMap((place) => [...(place.shards?.values() ?? [])]);
    const areReached = () => Promise.all(shards.map((shard) => shard.get('1').then(() => true, String)));
    await expect.poll(areReached).toEqual(shards.map(() => true));
  });
  afterEach(async () => {
    for (const cache of caches) cache.close();
    await nodes.stop();
    await database.destroy();
  });

  describe(`the cache of users on ${name}`, () => {
    it('the cache is shared by all instances and logs its hits and writes', async () => {
      const first = peopleAt(0);
      const second = peopleAt(1);
      await expect
        .poll(() => first.people.fetch(7).then(() => logged.join('')))
        .toMatch(/ INFO service=chat "Cached data for user#7"\n$/);
      await first.findAll();
      // Retry in case a busy machine exceeded the shard timeout.
      await expect.poll(() => second.findAll().then(() => second.asked)).toEqual([]);
      expect(await second.people.find(7)).toEqual(await second.people.fetch(7));
      expect(logged.at(-2)).toMatch(/ INFO service=chat "Using cached data for user#7"\n$/);
      expect(await first.people.find(999)).toBeUndefined();
    });

    it('the cache invalidates a user who changes or is deleted', async () => {
      const { people, asked, findAll } = peopleAt(0);
      await findAll();
      await change([3]);
      await changedUsers.take([{ id: 4, session: null, at: 99, untilMs: 0 }]);
      sessions.delete(4);
      const found = await findAll();
      expect(asked).toEqual(expect.arrayContaining([3, 4]));
      expect([found[2], found[3]]).toEqual([1, undefined]);
      expect(await people.inSession(3, 0)).toBeUndefined();
    });

    it('the cache ignores an entry that was fetched before a change but stored after it', async () => {
      const { people, asked } = peopleAt(0);
      const before = await people.fetch(5);
      await change([5]);
      await caches[1]?.set('5', before as ChatUser);
      asked.length = 0;
      expect(await people.find(5)).toMatchObject({ session: 1 });
      expect(asked).toEqual([5]);
    });

    it('the cache misses while a shard is down and ignores its stale entries when it returns', async () => {
      const { asked, findAll } = peopleAt(0);
      await expect.poll(() => findAll().then(() => asked)).toEqual([]);
      await nodes.takeAway();
      expect(await findAll()).toEqual(ids.map(() => 0));
      const lost = [...asked];
      expect(lost.length).toBeGreaterThan(0);
      expect(lost.length).toBeLessThan(ids.length);
      expect(logged.join('')).toMatch(/ WARN .*users are fetched instead/);
      await change(lost);
      await nodes.bringBack();
      expect(String(await Promise.all(lost.map((id) => nodes.inLast(id))))).toContain('"session":0');
      // Wait until every instance has reconnected. Before that, the stale entries are unreachable and the
      // test would prove nothing.
      const probe = { id: 999, firstName: 'P', lastName: 'P', userType: 'customer', session: 0 };
      const probes = ids.map((id) => `probe-${id}`);
      const reachable = async () => {
        await Promise.all(probes.map((key) => caches[0]?.set(key, probe)));
        return Promise.all(probes.map((key) => caches[0]?.get(key)));
      };
      await expect.poll(reachable).not.toContain(undefined);
      expect(await findAll()).toEqual(ids.map((id) => (lost.includes(id) ? 1 : 0)));
      // Once the stale entries have been replaced, every lookup is a cache hit again.
      await expect.poll(() => findAll().then(() => asked)).toEqual([]);
    });

    it('the cache serves every user while a shard is unresponsive', async () => {
      const { asked, findAll } = peopleAt(0);
      await expect.poll(() => findAll().then(() => asked)).toEqual([]);
      nodes.silence();
      for (let times = 0; times < 3; times++) expect(await findAll()).toEqual(ids.map(() => 0));
      expect(asked.length).toBeGreaterThan(0);
      expect(asked.length).toBeLessThan(ids.length);
    });
  });
}
