import type { Database } from 'holdfast/database';
import { openDatabase } from 'holdfast/database';
import type { Clock } from 'holdfast/host';
import { nodeHost } from 'holdfast/host/node';
import { createLogger } from 'holdfast/telemetry';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ChangedUsers } from '../../changed-users.ts';
import { limits } from '../../limits.ts';
import { People, type Person } from '../../people.ts';
import { migrations, type Tables } from '../../schema.ts';
import type { Shard } from '../shard.ts';
import { UserCache } from '../user-cache.ts';

/** Three shards, of which a test can take the last one away. */
export interface ShardNodes {
  /** As each of two instances of chat sees them. */
  readonly views: readonly [ReadonlyMap<string, Shard>, ReadonlyMap<string, Shard>];
  /** Nobody reaches it from here on. */
  takeAway(): Promise<void>;
  /** It is there again, with all it had. */
  bringBack(): Promise<void>;
  /** It can be asked, and says nothing. */
  silence(): void;
  stop(): Promise<void>;
}

const host = nodeHost({ faultsAllowed: false });
const ids = Array.from({ length: 30 }, (_, index) => index + 1);

/** What the cache of users does, wherever its shards are. */
export function userCacheAcceptance(name: string, startNodes: () => Promise<ShardNodes>): void {
  let nodes: ShardNodes;
  let database: Database<Tables>;
  let changedUsers: ChangedUsers;
  let logged: string[];
  /** By id: what authen says. */
  let sessions: Map<number, number>;

  /** As an instance has them, with what it had to ask authen for. */
  function peopleAt(view: 0 | 1, clock: Clock = host.clock) {
    const log = createLogger({
      format: 'text',
      level: 'info',
      service: 'chat',
      write: (line) => logged.push(line),
    });
    const asked: number[] = [];
    const check = async (id: number): Promise<Person | undefined> => {
      asked.push(id);
      const session = sessions.get(id);
      const names = { firstName: 'Anna', lastName: 'Dunn', userType: 'customer' };
      return session === undefined ? undefined : { id, ...names, session };
    };
    const people = new People(
      check,
      new UserCache(nodes.views[view], changedUsers, { host: { ...host, clock }, log }),
    );
    /** The sessions of all, as they are found now. */
    const findAll = async () => {
      asked.length = 0;
      return Promise.all(ids.map(async (id) => (await people.find(id))?.session));
    };
    return { people, asked, findAll };
  }

  /** Their sessions end, and chat hears of it. */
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
    changedUsers = new ChangedUsers(database);
    const shards = nodes.views.flatMap((view) => [...view.values()]);
    const areReached = () => Promise.all(shards.map((shard) => shard.find(1).then(() => true, String)));
    await expect.poll(areReached, { timeout: 10_000 }).toEqual(shards.map(() => true));
  });
  afterEach(async () => {
    await nodes.stop();
    await database.destroy();
  });

  describe(`the cache of users on ${name}`, () => {
    it('is shared by all instances, and says what it does', async () => {
      const [first, second] = [peopleAt(0), peopleAt(1)];
      await first.people.find(7);
      expect(logged.join('')).toMatch(/ INFO service=chat "Cached data for user#7"\n$/);
      await first.findAll();
      // Again where a busy machine took longer than a shard may.
      await expect.poll(() => second.findAll().then(() => second.asked)).toEqual([]);
      expect(await second.people.find(7)).toEqual(await second.people.ask(7));
      expect(logged.at(-2)).toMatch(/ INFO service=chat "Using cached data for user#7"\n$/);
      expect(await first.people.find(999)).toBeUndefined();
    });

    it('has nothing of what a user was before it changed', async () => {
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

    it('does not believe what was asked for before a change, and kept after it', async () => {
      const { people, asked } = peopleAt(0);
      const before = await people.ask(5);
      await change([5]);
      for (const shard of nodes.views[1].values()) await shard.keep(5, JSON.stringify(before));
      asked.length = 0;
      expect(await people.find(5)).toMatchObject({ session: 1 });
      expect(asked).toEqual([5]);
    });

    it('costs hits where a shard is lost, and does not believe what that has missed', async () => {
      const { asked, findAll } = peopleAt(0);
      await findAll();
      await nodes.takeAway();
      expect(await findAll()).toEqual(ids.map(() => 0));
      const lost = [...asked];
      expect(lost.length).toBeGreaterThan(0);
      expect(lost.length).toBeLessThan(ids.length);
      expect(logged.join('')).toMatch(/ WARN .*users are asked for instead/);
      await change(lost);
      await nodes.bringBack();
      const last = [...nodes.views[0].values()][2] as Shard;
      const old = () => last.find(lost[0] as number).catch(String);
      await expect.poll(old, { timeout: 10_000 }).toContain('"session":0');
      expect(await findAll()).toEqual(ids.map((id) => (lost.includes(id) ? 1 : 0)));
      // Then it serves as before.
      await expect.poll(() => findAll().then(() => asked), { timeout: 5_000 }).toEqual([]);
    }, 30_000);

    it('waits for a silent shard once in a while, not for every user', async () => {
      let nowMs = 0;
      const clock = { ...host.clock, nowMs: () => nowMs, setTimer: host.clock.setTimer.bind(host.clock) };
      const { asked, findAll } = peopleAt(0, clock);
      await findAll();
      nodes.silence();
      const waits = () => logged.filter((line) => line.includes('users are asked for instead')).length;
      await findAll();
      const waited = waits();
      expect(waited).toBe(asked.length);
      expect(waited).toBeGreaterThan(0);
      for (let times = 0; times < 3; times++) expect(await findAll()).toEqual(ids.map(() => 0));
      expect(waits()).toBe(waited);
      nowMs += limits.shardRestMs;
      await findAll();
      expect(waits()).toBe(2 * waited);
    });
  });
}
