import { startServices } from 'holdfast/api/testing';
import { type AnyTables, type Database, sql } from 'holdfast/database';
import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { defineJob, withJobs } from 'holdfast/jobs';
import { defineService } from 'holdfast/service';
import { must } from 'holdfast/std';
import { defineSaga, openCoordinator, type TransactionClients } from 'holdfast/transactions';
import { z } from 'zod';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median } from '../measure/rounds.ts';

const smallCount = 1_000;
const largeCount = Number(process.env.HOLDFAST_BENCH_ROWS ?? 1_000_000);
const rowsPerStatement = 20_000;
const rounds = 50;

const Export = defineJob('export', z.int(), { group: (n) => n, result: z.int(), keepMs: 86_400_000 });
const refund = defineSaga('refund', z.int(), { group: (n) => n }).waitFor('approval');

type Reads = Readonly<Record<string, () => Promise<unknown>>>;

/** Measures an application's reads of its jobs, schedules and sagas among few rows and among many. */
export async function benchBackgroundReads(): Promise<void> {
  const sections: { title: string; lines: string[] }[] = [];
  const ratios: number[] = [];

  for (const [title, newPlace] of Object.entries({ SQLite: newSqlite, PostgreSQL: newPostgres })) {
    await using cleanUp = new AsyncDisposableStack();
    const small = await openFilled(newPlace, smallCount, cleanUp);
    const large = await openFilled(newPlace, largeCount, cleanUp);
    const lines = [`| | ms among ${smallCount} | ms among ${largeCount} | ratio |`, '|---|---:|---:|---:|'];

    for (const [name, read] of Object.entries(small)) {
      const [smallMs = 0, largeMs = 0] = await medianMsInTurns([read, must(large[name], name)]);
      ratios.push(largeMs / smallMs);
      lines.push(
        `| ${name} | ${[smallMs, largeMs, largeMs / smallMs].map((n) => n.toFixed(2)).join(' | ')} |`,
      );
    }
    sections.push({ title, lines });
  }

  const method = [
    '`npm run bench -- background-reads`, with PostgreSQL at 127.0.0.1:5432. The jobs (delayed and dead),',
    'the outcomes, the schedules and the sagas each have that many rows, in four groups.',
    `A page has 50 items. Medians of ${rounds} reads, in turns. The tables are not analyzed first.`,
  ];
  writeBenchmarkReport('background-reads', [
    ...sections,
    { title: 'Summary', lines: [formatFigure('the highest ratio', Math.max(...ratios).toFixed(2))] },
    { title: 'Method', lines: method },
  ]);
}

async function medianMsInTurns(reads: readonly (() => Promise<unknown>)[]): Promise<number[]> {
  const timesMs = reads.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, read] of reads.entries()) {
      const startMs = performance.now();
      await read();
      timesMs[index]?.push(performance.now() - startMs);
    }
  }
  return timesMs.map(median);
}

async function openFilled(
  newPlace: () => Promise<TestPlace>,
  count: number,
  cleanUp: AsyncDisposableStack,
): Promise<Reads> {
  let sagas!: TransactionClients<{ refund: typeof refund }>;
  const service = defineService({
    name: 'desk',
    async http(app, context) {
      sagas = await openCoordinator(app, context, { refund });
    },
  });
  const jobs = { export: { on: Export, effect: () => 1 } };
  const app = cleanUp.use(await startServices([withJobs(service, { jobs })], { database: newPlace }));
  const database = app.database('desk');

  const id = await database.enqueue(Export, 1);
  await sagas.refund.start(1, { key: 'key' });
  await Promise.all([app.runJobs(), app.runSagas()]);
  for (let first = 0; first < count; first += rowsPerStatement)
    await addRows(database, first, Math.min(count, first + rowsPerStatement));

  const group = 1;
  const all = { allGroups: true };
  const { cursor } = await database.listJobs(Export, { group });
  return {
    'a job by its id': () => database.findJob(Export, id, { group }),
    "a page of a group's jobs": () => database.listJobs(Export, { group, cursor }),
    "a page of a group's dead jobs": () => database.listJobs(Export, { group, state: 'dead' }),
    'a page of all jobs, reversed': () => database.listJobs(Export, { ...all, reverse: true }),
    'a schedule by its key': () => database.findSchedule(Export, '1', { group }),
    "a page of a group's schedules": () => database.listSchedules(Export, { group }),
    'a saga by its key': () => sagas.refund.find({ key: 'key', group }),
    "a page of a group's sagas": () => sagas.refund.list({ group }),
    "a page of a group's waiting approvals": () => sagas.refund.list({ group, waitingFor: 'approval' }),
    'a page of all waiting approvals': () => sagas.refund.list({ ...all, waitingFor: 'approval' }),
  };
}

/** Writes the rows in SQL, because a million sagas would take minutes to start. None becomes due. */
async function addRows(database: Database<AnyTables>, first: number, end: number): Promise<void> {
  const laterMs = Date.now() + 86_400_000;
  const numbers = `WITH RECURSIVE numbers (n) AS
    (SELECT ${first} UNION ALL SELECT n + 1 FROM numbers WHERE n + 1 < ${end})`;
  const text = 'CAST(n AS TEXT)';
  const group = 'CAST(n % 4 AS TEXT)';
  const job = `${text}, 'desk', 'export', ${group}, 0, ${laterMs} + n, '1', 0, 0`;
  const jobColumns = 'id, service, name, grp, rank, due, payload, created, attempts, state';

  const inserts = [
    `holdfast_jobs (${jobColumns}) SELECT ${job}, CASE WHEN n % 3 = 0 THEN 'dead' ELSE 'delayed' END`,
    `holdfast_job_outcomes (${jobColumns}, result, finished, expires)
      SELECT 'o' || ${job}, 'done', '1', 0, ${laterMs}`,
    `holdfast_job_schedules (service, name, key, grp, payload, timing, next, wake, computed)
      SELECT 'desk', 'export', ${text}, ${group}, '1', '{"cron":"0 8 * * *"}', ${laterMs}, ${laterMs}, 0`,
    `holdfast_desk_log (id, created, version, listed, state, name, grp, signal, data)
      SELECT ${text}, n, 1, 1, 'waiting', 'refund', ${group}, 'approval',
        (SELECT data FROM holdfast_desk_log WHERE key IS NOT NULL)`,
  ];
  for (const insert of inserts)
    await sql.raw(`${numbers} INSERT INTO ${insert} FROM numbers`).execute(database);
}
