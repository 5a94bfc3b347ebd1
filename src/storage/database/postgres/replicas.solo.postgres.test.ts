import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { Meter } from '../../../foundation/telemetry/index.ts';
import { type Database, sql } from '../index.ts';
import { insertTestNote, type NotesTestTables, openNotesTestDatabase } from '../testing/open.ts';
import { FaultyProxy, PostgresCluster, type PostgresServer } from '../testing/postgres/index.ts';
import { PostgresServerHandle } from './server.ts';
import { flushWalSql } from './wal-queries.ts';

let cluster: PostgresCluster;
let one: PostgresServer;
let two: PostgresServer;
beforeAll(async () => {
  cluster = await PostgresCluster.start({ replicas: 2 });
  [one, two] = cluster.replicas as [PostgresServer, PostgresServer];
});
afterAll(() => cluster.remove());

type Notes = Database<NotesTestTables>;

async function increment(db: Notes, text: string): Promise<number> {
  const update = db.updateTable('notes').set({ count: sql`count + 1` }).where('text', '=', text);
  return (await update.returning('count').executeTakeFirstOrThrow()).count;
}

/** The query itself reports which server handled the read. */
const read = (db: Notes, text: string, stalenessMsMax = 0) =>
  db
    .replica({ stalenessMsMax })
    .selectFrom('notes')
    .select(['count', sql<number>`inet_server_port()`.as('port')])
    .where('text', '=', text)
    .executeTakeFirstOrThrow();

/** Four clients write on one instance and read on another. Returns the ports that served the reads. */
async function readAfterWrite(writer: Notes, reader: Notes, prefix: string): Promise<Set<number>> {
  const ports = new Set<number>();
  const client = async (text: string) => {
    await insertTestNote(writer, text);
    for (let round = 0; round < 25; round++) {
      const written = await increment(writer, text);
      const { count, port } = await read(round % 2 === 0 ? reader : writer, text);
      expect(count).toBe(written);
      ports.add(port);
    }
  };
  await Promise.all([1, 2, 3, 4].map((index) => client(`${prefix}${index}`)));
  return ports;
}

const stateOf = (db: Notes, { name }: { name: string }) =>
  db.status().servers.find((each) => each.name === name);

it('a read never returns an older value while replay is paused on one replica, then on both', async () => {
  const meter = new Meter();
  const [writer, reader] = [
    await openNotesTestDatabase(cluster.place),
    await openNotesTestDatabase(cluster.place, { meter }),
  ];
  onTestFinished(async () => void (await Promise.all([one.resumeReplay(), two.resumeReplay()])));
  await one.pauseReplay();
  const ports = await readAfterWrite(writer, reader, 'one');
  expect([ports.has(one.port), ports.has(two.port)]).toEqual([false, true]);
  await two.pauseReplay();
  expect(await readAfterWrite(writer, reader, 'both')).toEqual(new Set([cluster.primary.port]));
  await expect.poll(() => stateOf(reader, one)?.lagMs).toBeGreaterThan(400);
  expect(stateOf(reader, one)?.lagBytes).toBeGreaterThan(1_000);
  for (const name of ['replica.lag', 'replica.backlog', 'reads', 'read_share']) {
    const points = meter.collect().find((each) => each.name === `holdfast.db.${name}`)?.points;
    expect(points, name).toContainEqual(
      expect.objectContaining({ value: expect.toSatisfy((value) => value > 0) }),
    );
  }
  expect(stateOf(await openNotesTestDatabase(cluster.place), one)?.lagBytes).toBeGreaterThan(1_000);

  await Promise.all([one.resumeReplay(), two.resumeReplay()]);
  for (const { port } of [one, two])
    await expect.poll(() => read(reader, 'both1')).toEqual({ count: 25, port });
  await expect.poll(() => stateOf(reader, one)).toMatchObject({ role: 'replica', lagMs: 0, lagBytes: 0 });
});

it('bounded staleness reads from a lagging replica, but only within its bound', async () => {
  const writer = await openNotesTestDatabase(cluster.place);
  await insertTestNote(writer, 'stale');
  const db = await openNotesTestDatabase(cluster.place);
  const lsn = (await cluster.primary.ask('SELECT pg_current_wal_lsn() AS lsn'))[0]?.lsn;
  for (const replica of [one, two]) {
    await replica.until(`pg_last_wal_replay_lsn() >= '${lsn}'`);
    await replica.pauseReplay();
    onTestFinished(() => replica.resumeReplay());
  }
  await increment(db, 'stale');
  await sleep(100);
  expect(await read(db, 'stale', 50)).toEqual({ count: 1, port: cluster.primary.port });
  expect((await read(db, 'stale', 60_000)).count).toBe(0);
});

it('waiting reads share one request to the primary, and reads that may be stale need none', async () => {
  await insertTestNote(await openNotesTestDatabase(cluster.place), 'shared');
  const db = await openNotesTestDatabase(cluster.place);
  const requests = vi.spyOn(PostgresServerHandle.prototype, 'position');
  onTestFinished(() => requests.mockRestore());
  await read(db, 'shared', 60_000);
  expect(requests).not.toHaveBeenCalled();
  await Promise.all(Array.from({ length: 8 }, () => read(db, 'shared')));
  expect(requests).toHaveBeenCalledTimes(1);
});

it('a replica serves a read that follows an asynchronous commit, and has its row', async () => {
  const db = await openNotesTestDatabase(cluster.place);
  await insertTestNote(db, 'quick');

  const ports = new Set();
  for (let round = 0; round < 20; round++) {
    const written = await db.transaction().execute(async (tx) => {
      await sql`SET LOCAL synchronous_commit = off`.execute(tx);
      return increment(tx, 'quick');
    });
    const { count, port } = await read(db, 'quick');
    expect(count).toBe(written);
    ports.add(port);
  }
  expect([...ports]).toEqual(expect.arrayContaining([one.port, two.port]));
});

it('the primary commits a message only for a position that it has not flushed', async () => {
  expect(await cluster.primary.ask(flushWalSql(1n))).toHaveLength(0);
  expect(await cluster.primary.ask(flushWalSql(2n ** 60n))).toHaveLength(1);
});

it('the primary serves a read of an unlogged table, and the replicas go on serving others', async () => {
  const db = await openNotesTestDatabase(cluster.place);
  await insertTestNote(db, 'logged');
  await cluster.primary.ask("CREATE UNLOGGED TABLE sessions AS SELECT 'ada' AS name");
  await expect.poll(async () => (await read(db, 'logged')).port).not.toBe(cluster.primary.port);

  expect(await db.replica().selectFrom('sessions').selectAll().execute()).toEqual([{ name: 'ada' }]);
  expect((await read(db, 'logged')).port).not.toBe(cluster.primary.port);
});

it('only a single host may refuse the WAL functions', async () => {
  await cluster.primary.ask('CREATE DATABASE hosted');
  const url = cluster.primary.url.replace(/[^/]*$/, 'hosted');
  const admin = await openNotesTestDatabase({ url });
  await admin.migrate('hide', ['ALTER FUNCTION pg_catalog.pg_walfile_name RENAME TO hidden']);

  const db = await openNotesTestDatabase({ url });
  await insertTestNote(db, 'hosted');
  expect(await read(db, 'hosted')).toEqual({ count: 0, port: cluster.primary.port });

  const both = url.replace(cluster.primary.name, `${cluster.primary.name},${one.name}`);
  await expect(openNotesTestDatabase({ url: both })).rejects.toThrow(/pg_walfile_name/);
});

it('no read fails when a replica hangs or dies', async () => {
  const proxy = await FaultyProxy.start(one.url);
  onTestFinished(() => proxy.close());
  const db = await openNotesTestDatabase({ url: cluster.place.url.replace(one.name, proxy.name) });
  await insertTestNote(db, 'dead');
  await expect.poll(() => read(db, 'dead')).toEqual({ count: 0, port: one.port });
  proxy.freeze();
  await Promise.all(Array.from({ length: 10 }, () => read(db, 'dead')));
  await two.kill();
  expect(await read(db, 'dead')).toEqual({ count: 0, port: cluster.primary.port });
  await expect.poll(() => db.status().servers.map(({ role }) => role)).toEqual(['down', 'down', 'primary']);
  await two.start();
  await expect.poll(() => read(db, 'dead')).toEqual({ count: 0, port: two.port });
});
