import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { askPostgres, newPostgres } from '../../src/storage/database/testing/postgres/index.ts';
import { writeBenchmarkReport } from '../measure/report.ts';

const holdfastBin = join(import.meta.dirname, '../../src/cli/bin.mjs');

/** ROWS chooses another size for the large copy. */
const largeRowCount = Number(process.env.ROWS ?? 10_000_000);

const migrations = [
  `CREATE TABLE orders (id {id}, email TEXT NOT NULL, cents BIGINT NOT NULL, placed {timestamp},
    is_paid {boolean})`,
  'CREATE INDEX orders_by_email ON orders (email)',
];

const fillSql = `WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)
  INSERT INTO orders SELECT n, 'customer' || (n % 100000) || '@example.com', n % 10000,
    strftime('%Y-%m-%dT%H:%M:%fZ', 1700000000 + n * 1.001, 'unixepoch'), n % 2 FROM numbers`;

/** Makes the command print its peak resident memory in KiB when it exits. */
const printPeak =
  "data:text/javascript,process.on('exit', () => console.log(process.resourceUsage().maxRSS))";

interface CopyResult {
  readonly rowCount: number;
  readonly fileMib: number;
  readonly seconds: number;
  readonly peakMib: number;
  /** How long PostgreSQL takes to fill the same table from its own rows. */
  readonly serverSeconds: number;
}

/** Times `holdfast db copy` at two sizes, which shows whether its memory grows with the data. */
export async function benchDatabaseCopy(): Promise<void> {
  const results = [await measure(largeRowCount / 10), await measure(largeRowCount)];
  const whole = (value: number): string => Math.round(value).toLocaleString('en');

  writeBenchmarkReport('db-copy', [
    {
      title: 'One table of five columns, with two indexes',
      lines: [
        '| rows | SQLite MiB | s | rows/s | peak MiB | rows/s within PostgreSQL | ratio |',
        '|---:|---:|---:|---:|---:|---:|---:|',
        ...results.map(
          ({ rowCount, fileMib, seconds, peakMib, serverSeconds }) =>
            `| ${whole(rowCount)} | ${whole(fileMib)} | ${whole(seconds)} | ${whole(rowCount / seconds)} ` +
            `| ${whole(peakMib)} | ${whole(rowCount / serverSeconds)} ` +
            `| ${(serverSeconds / seconds).toFixed(2)} |`,
        ),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- db-copy` times the whole command once for each size, into a local server.',
        'The target is 20,000 rows a second. The peak is the resident memory of the command alone.',
        'For comparison, PostgreSQL fills a table with the same indexes by `INSERT ... SELECT`.',
      ],
    },
  ]);
}

async function measure(rowCount: number): Promise<CopyResult> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-bench-copy-'));
  const fileMib = statSync(createProject(folder.path, rowCount)).size / 2 ** 20;

  const database = await newPostgres();
  try {
    const startMs = performance.now();
    const copy = spawn(process.execPath, ['--import', printPeak, holdfastBin, 'db', 'copy'], {
      cwd: folder.path,
      env: { ...process.env, ...database.env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const output = copy.stdout.setEncoding('utf8').toArray();
    const [code] = await once(copy, 'close');
    const seconds = (performance.now() - startMs) / 1_000;
    if (code !== 0) throw new Error(`db copy ended with ${code}.`);

    const peakMib = Number((await output).join('').trim().split('\n').at(-1)) / 1_024;
    return {
      rowCount,
      fileMib,
      seconds,
      peakMib,
      serverSeconds: await timeServerAlone(database.place.url),
    };
  } finally {
    await database.remove();
  }
}

/** Returns the path of the project's SQLite file. */
function createProject(folder: string, rowCount: number): string {
  const files = {
    'orders.mjs': { name: 'orders', database: { migrations } },
    'holdfast.config.mjs': { services: { orders: { module: './orders.mjs' } } },
  };
  for (const [name, value] of Object.entries(files))
    writeFileSync(join(folder, name), `export default ${JSON.stringify(value)};`);
  execFileSync(process.execPath, [holdfastBin, 'db', 'migrate'], { cwd: folder });

  const file = join(folder, '.holdfast/data/orders/orders.sqlite');
  using sqlite = new DatabaseSync(file);
  sqlite.exec('PRAGMA cache_size = -500000');
  sqlite.prepare(fillSql).run(rowCount);
  return file;
}

async function timeServerAlone(url: string): Promise<number> {
  await askPostgres('CREATE TABLE twin (LIKE orders.orders INCLUDING INDEXES)', url);
  const startMs = performance.now();
  await askPostgres('INSERT INTO twin SELECT * FROM orders.orders', url);
  return (performance.now() - startMs) / 1_000;
}
