import { expect, it, onTestFinished } from 'vitest';
import { isOutcomeUnknown, sql } from '../index.ts';
import {
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectTestNoteTexts,
} from '../testing/open.ts';
import { FaultyProxy, PostgresCluster } from '../testing/postgres/index.ts';

it('writes follow a promoted replica: none is lost or doubled, and reads return to replicas', async () => {
  const cluster = await removeAfterTest(PostgresCluster.start({ replicas: 2 }));
  await cluster.primary.ask('CREATE USER app IN ROLE pg_read_all_stats; GRANT ALL ON SCHEMA public TO app');
  const db = await openNotesTestDatabase({ url: cluster.place.url.replace('postgres@', 'app@') });
  // Drop the unique constraint, which would hide a duplicated write.
  await sql`ALTER TABLE notes DROP CONSTRAINT notes_text_key`.execute(db);
  const outcomes = new Map<string, 'stored' | 'refused' | 'unknown'>();
  const stored = () => [...outcomes].flatMap(([text, outcome]) => (outcome === 'stored' ? [text] : []));
  let isRunning = true;
  const writers = [1, 2, 3, 4].map(async (writer) => {
    for (let index = 0; isRunning; index++) {
      const text = `${writer}-${index}`;
      const onError = (error: unknown) => {
        if (isOutcomeUnknown(error)) return 'unknown' as const;
        expect(error).toMatchObject({ code: 'unavailable' });
        return 'refused' as const;
      };
      outcomes.set(text, await insertTestNote(db, text).then(() => 'stored' as const, onError));
    }
  });
  const storesMore = () => expect.poll(() => stored().length).toBeGreaterThan(stored().length + 50);
  try {
    await storesMore();
    const old = cluster.primary;
    await old.kill();
    await expect.poll(() => db.status().isReady).toBe(false);
    await cluster.promote();
    await storesMore();
    // The old primary restarts unfenced, and is then rebuilt as a replica.
    await old.start();
    await expect.poll(() => db.status().servers.at(-1)?.role).toBe('stale');
    await storesMore();
    await old.stop();
    await old.cloneFrom(cluster.primary);
  } finally {
    isRunning = false;
    await Promise.all(writers);
  }
  const texts = await selectTestNoteTexts(db);
  expect(texts.filter((text) => outcomes.get(text) !== 'unknown').sort()).toEqual(stored().sort());
  expect(new Set(texts).size).toBe(texts.length);
  const select = db.replica().selectNoFrom(sql<number>`inet_server_port()`.as('port'));
  for (const { port } of cluster.replicas) await expect.poll(() => select.execute()).toEqual([{ port }]);
});

it('a lost response to COMMIT is unknown after a crash or a failover, which reuse ids', async () => {
  const cluster = await removeAfterTest(PostgresCluster.start({ replicas: 2 }));
  const { primary } = cluster;
  const proxy = await FaultyProxy.start(primary.url);
  onTestFinished(() => proxy.close());
  await primary.ask('CREATE USER app; GRANT ALL ON SCHEMA public TO app');
  const url = cluster.place.url.replace(primary.name, proxy.name).replace('postgres@', 'app@');
  const db = await openNotesTestDatabase({ url });
  // Without a crash, even an unprivileged user can determine the outcome of the commit.
  await Promise.all([proxy.loseNextCommit('response'), insertTestNote(db, 'resolved')]);
  const crashBackend = async () => {
    const select = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'";
    const [row] = await primary.ask(select);
    process.kill(Number(row?.pid), 'SIGKILL');
    const restarted = `${select} AND pid <> ${row?.pid}`;
    await expect.poll(() => primary.ask(restarted)).toHaveLength(1);
  };
  const crashed = proxy.loseNextCommit('response', crashBackend);
  await expect(insertTestNote(db, 'a')).rejects.toSatisfy(isOutcomeUnknown);
  await crashed;

  // The old primary goes silent, without closing a connection.
  const promoted = proxy.loseNextCommit('response', async () => {
    proxy.freeze();
    await primary.kill();
    await cluster.promote();
  });
  await expect(insertTestNote(db, 'b')).rejects.toSatisfy(isOutcomeUnknown);
  await promoted;
  await insertTestNote(db, 'c');
  expect(await selectTestNoteTexts(db)).toEqual(['resolved', 'a', 'b', 'c']);
});
