import path from 'node:path';
import { type Database, type DatabasePlace, openDatabase, sql } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { Meter } from 'holdfast/telemetry';
import { type IsolationLevel, Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { PostgresCluster } from '../../src/storage/database/testing/postgres/index.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import {
  runBenchmarkRounds,
  type ThroughputSample,
  type ThroughputSummaryRow,
  throughputSummaryRows,
} from '../measure/rounds.ts';

interface Tables {
  accounts: { id: number; name: string; balance: number };
  entries: { account_id: number; amount: number };
}

const accounts = 10_000;
const clients = 8;
const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 7);
const roundMs = 1_500;
const bareName = 'Kysely on pg';
const releasedName = 'the release in BASELINE';

const migrations = [
  'CREATE TABLE accounts (id INTEGER PRIMARY KEY, name TEXT NOT NULL, balance INTEGER NOT NULL)',
  'CREATE TABLE entries (account_id INTEGER NOT NULL, amount INTEGER NOT NULL)',
  `INSERT INTO accounts SELECT id, 'account ' || id, 0 FROM generate_series(0, ${accounts - 1}) AS id`,
];

/** What most real databases have. */
const extensionMigrations = [
  ...['pgcrypto', 'pg_stat_statements', 'pg_trgm'].map((name) => `CREATE EXTENSION ${name}`),
  'CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$',
  'CREATE TRIGGER touch BEFORE UPDATE ON accounts FOR EACH ROW EXECUTE FUNCTION touch()',
];

type Operation = (id: number) => Promise<unknown>;

const read =
  (db: Pick<Kysely<Tables>, 'selectFrom'>): Operation =>
  (id) =>
    db.selectFrom('accounts').selectAll().where('id', '=', id).executeTakeFirstOrThrow();

const write =
  (db: Kysely<Tables>, level?: IsolationLevel): Operation =>
  (id) =>
    (level === undefined ? db.transaction() : db.transaction().setIsolationLevel(level)).execute(
      async (tx) => {
        await tx.updateTable('accounts').set({ balance: sql`balance + 1` }).where('id', '=', id).execute();
        await tx.insertInto('entries').values({ account_id: id, amount: 1 }).execute();
      },
    );

/** Measures what `holdfast/database` adds to bare Kysely, on a primary with two replicas. */
export async function benchDatabase(): Promise<void> {
  const cluster = await PostgresCluster.start({ replicas: 2 });
  const bareOn = (connectionString: string | undefined): Kysely<Tables> =>
    new Kysely({ dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString }) }) });
  const [bare, bareReplica] = [bareOn(cluster.primary.url), bareOn(cluster.replicas[0]?.url)];
  let db: Database<Tables> | undefined;
  let released: Database<Tables> | undefined;
  try {
    const host = nodeHost({ faultsAllowed: false });
    db = await openDatabase<Tables>(cluster.place, {
      host,
      meter: new Meter(),
      schema: { owner: 'bench', migrations },
    });
    released = await openReleased(cluster.place);

    const withReleased = (operationOf: (on: Database<Tables>) => Operation): Record<string, Operation> =>
      released === undefined ? {} : { [releasedName]: operationOf(released) };
    const readers = { [bareName]: read(bare), holdfast: read(db), ...withReleased(read) };
    const writers = { [bareName]: write(bare), holdfast: write(db), ...withReleased(write) };

    const reads = await compareWithExtensions(cluster, readers);
    const replicaReads = await compare({
      [bareName]: read(bareReplica),
      'holdfast, fresh': read(db.replica()),
      'holdfast, at most 5 s stale': read(db.replica({ stalenessMsMax: 5_000 })),
      ...withReleased((on) => read(on.replica())),
    });
    const writes = await compare({ ...writers, 'holdfast, read committed': write(db, 'read committed') });

    await sql`CREATE FUNCTION one() RETURNS integer RETURN 1`.execute(db);
    const resetReads = await compare(readers);
    const resetWrites = await compare(writers);

    writeBenchmarkReport('database', [
      { title: 'Point read on the primary', lines: formatThroughputTable(reads, bareName) },
      { title: 'Small write transaction', lines: formatThroughputTable(writes, bareName) },
      { title: 'Point read on replicas', lines: formatThroughputTable(replicaReads, bareName) },
      {
        title: 'Point read, with a function in the database',
        lines: formatThroughputTable(resetReads, bareName),
      },
      {
        title: 'Small write transaction, with a function in the database',
        lines: formatThroughputTable(resetWrites, bareName),
      },
      {
        title: 'Summary',
        lines: [costFigure('a point read', reads), costFigure('a write transaction', writes)],
      },
      { title: 'Method', lines: method },
    ]);
  } finally {
    await Promise.all([db?.destroy(), released?.destroy(), bare.destroy(), bareReplica.destroy()]);
    await cluster.remove();
  }
}

/** Adds reads of a second database on the same server, which has extensions and a trigger. */
async function compareWithExtensions(
  cluster: PostgresCluster,
  readers: Readonly<Record<string, Operation>>,
): Promise<ThroughputSummaryRow[]> {
  await cluster.primary.ask('CREATE DATABASE extended');
  const place = { url: cluster.place.url.replace(/\/postgres$/, '/extended') };
  const schema = { owner: 'bench', migrations: [...migrations, ...extensionMigrations] };
  const host = nodeHost({ faultsAllowed: false });

  await using extended = await openDatabase<Tables>(place, { host, meter: new Meter(), schema });
  await using released = await openReleased(place);
  return await compare({
    ...readers,
    'holdfast, with extensions and a trigger': read(extended),
    ...(released && { [`${releasedName}, with extensions and a trigger`]: read(released) }),
  });
}

async function openReleased(place: DatabasePlace): Promise<Database<Tables> | undefined> {
  const root = process.env.BASELINE;
  if (root === undefined) return undefined;

  const load = (name: string) => import(path.resolve(root, 'src', name, 'index.ts'));
  const { openDatabase: open } = await load('storage/database');
  const { Meter: ReleasedMeter } = await load('foundation/telemetry');
  return open(place, { host: nodeHost({ faultsAllowed: false }), meter: new ReleasedMeter() });
}

const method = [
  `\`npm run bench -- database\`. ${clients} clients in a closed loop.`,
  `Medians of ${rounds} rounds of ${roundMs} ms. A primary and two streaming replicas run on the same`,
  "machine, with one synchronous replica and without fsync. CPU time is the client's alone.",
  "Holdfast records metrics. The transaction is an UPDATE and an INSERT, at each side's default isolation",
  'level: read committed for Kysely, serializable for Holdfast. For replica reads, bare Kysely reads one',
  'replica with no guarantee of freshness, and nothing writes meanwhile. Once the database has a function of',
  "the user's that is not a trigger's, Holdfast resets each session after its use. The extensions are",
  "pgcrypto, pg_stat_statements and pg_trgm. `BASELINE` adds an earlier release's checkout.",
];

function costFigure(what: string, measured: readonly ThroughputSummaryRow[]): string {
  const { ratio = Number.NaN, cpuRatio = Number.NaN } =
    measured.find(({ name }) => name === 'holdfast') ?? {};
  const text = `time ${(1 / ratio).toFixed(2)}, client CPU ${cpuRatio.toFixed(2)}`;
  return formatFigure(`cost of ${what} / that of ${bareName}`, text);
}

async function compare(candidates: Readonly<Record<string, Operation>>): Promise<ThroughputSummaryRow[]> {
  for (const operation of Object.values(candidates)) await measure(operation);
  const run = (name: string): Promise<ThroughputSample> => measure(candidates[name] as Operation);
  return throughputSummaryRows(await runBenchmarkRounds(Object.keys(candidates), rounds, run), bareName);
}

async function measure(operation: Operation): Promise<ThroughputSample> {
  const [startMs, cpuBefore] = [performance.now(), process.cpuUsage()];
  let done = 0;
  const client = async (_: unknown, index: number): Promise<void> => {
    // Each client has accounts of its own, so no transaction waits for a row lock.
    for (let id = index; performance.now() < startMs + roundMs; id = (id + 97 * clients) % accounts) {
      await operation(id);
      done += 1;
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  const { user, system } = process.cpuUsage(cpuBefore);
  return { perS: (done * 1_000) / (performance.now() - startMs), cpuUs: (user + system) / done };
}
