import path from 'node:path';
import { type AnyTables, type Database, type DatabasePlace, openDatabase, sql } from 'holdfast/database';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { nodeHost } from 'holdfast/host/node';
import { openBenchJournal } from '../../journal/appending.ts';
import { cpuTrialOf, listOf, type Subject, temporaryFolder } from '../subject.ts';

async function openWithSessions(
  count: number,
  cleanup: AsyncDisposableStack,
  place: DatabasePlace = { file: path.join(temporaryFolder(cleanup), 'bench.sqlite') },
): Promise<Database<AnyTables>> {
  const migrations = [
    'CREATE TABLE sessions (id BIGINT PRIMARY KEY, visits BIGINT, ends TEXT, seen_at {timestamp})',
    `WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < ${count})
      INSERT INTO sessions (id, visits, ends) SELECT id, 0, '2999-01-01 00:00:00' FROM ids`,
  ];
  const host = nodeHost({ faultsAllowed: false });
  const database = await openDatabase(place, { host, schema: { owner: 'bench', migrations } });
  cleanup.defer(() => database.destroy());
  return database;
}

const dates = (count: number): Date[] => listOf(count, (index) => new Date(Date.UTC(2030, 0, 1, index)));

type Statement = (database: Database<AnyTables>, times: readonly Date[]) => Promise<unknown>;

const statementsWithTimes: Readonly<Record<string, Statement>> = {
  'a list of Dates after IN': (database, times) =>
    database.selectFrom('sessions').selectAll().where('seen_at', 'in', times).execute(),
  'conditions with Dates that are joined by OR': (database, times) =>
    database
      .selectFrom('sessions')
      .selectAll()
      .where((eb) => eb.or(times.map((seen_at, id) => eb.and({ id, seen_at }))))
      .execute(),
  'an insert of rows with Dates': (database, times) =>
    database
      .insertInto('sessions')
      .values(times.map((seen_at, id) => ({ id, seen_at })))
      .onConflict((conflict) => conflict.doNothing())
      .execute(),
};

const timeCheckSubjects = Object.entries(statementsWithTimes).map(
  ([name, run]): Subject => ({
    name: `${name} on SQLite, CPU`,
    unit: 'Dates',
    sizes: [1, 50, 500],
    async prepare(size, cleanup) {
      const database = await openWithSessions(10, cleanup);
      const times = dates(size);
      return cpuTrialOf(() => run(database, times));
    },
  }),
);

/** Writes and statements, which are checked for a deleted file, a comparison of times and a `SET`. */
export const storageSubjects: readonly Subject[] = [
  {
    name: 'a commit on SQLite, CPU',
    unit: 'rows',
    sizes: [1, 10],
    async prepare(size, cleanup) {
      const database = await openWithSessions(size, cleanup);
      return cpuTrialOf(() => sql`UPDATE sessions SET visits = visits + 1`.execute(database));
    },
  },
  {
    name: 'an append to a journal, CPU',
    unit: 'records at once',
    sizes: [1, 10],
    async prepare(size, cleanup) {
      const journal = await openBenchJournal(temporaryFolder(cleanup), () => {});
      cleanup.defer(() => new Promise<void>((done) => journal.close(done)));

      const record = new Uint8Array(100);
      const append = (): Promise<void> =>
        new Promise((done) => {
          if (!journal.append(record, () => done())) setTimeout(done, 1);
        });
      return cpuTrialOf(() => Promise.all(listOf(size, append)));
    },
  },
  {
    name: 'a write of a Date and a comparison of times on SQLite, CPU',
    unit: 'rows in the table',
    sizes: [10_000, 100_000],
    async prepare(size, cleanup) {
      const database = await openWithSessions(size, cleanup);
      return cpuTrialOf(async () => {
        await sql`UPDATE sessions SET seen_at = ${new Date()} WHERE id = 1`.execute(database);
        await sql`SELECT id FROM sessions WHERE id = 1 AND ends > CURRENT_TIMESTAMP`.execute(database);
      });
    },
  },
  ...timeCheckSubjects,
  {
    name: 'a SET and a read on PostgreSQL, CPU',
    unit: 'parameters',
    sizes: [10, 100],
    async prepare(size, cleanup) {
      const postgres = await newPostgres();
      cleanup.defer(() => postgres.remove());
      const database = await openWithSessions(size, cleanup, postgres.place);

      const ids = listOf(size, (index) => index);
      return cpuTrialOf(() =>
        database.transaction().execute(async (tx) => {
          await sql`SET LOCAL app.tenant = 'a'`.execute(tx);
          await sql`SELECT count(*) FROM sessions WHERE id IN (${sql.join(ids)})`.execute(tx);
        }),
      );
    },
  },
];
