import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { askPostgres, newPostgres } from '../../src/storage/database/testing/postgres/index.ts';
import { writeBenchmarkReport } from '../measure/report.ts';

const holdfastBin = join(import.meta.dirname, '../../src/cli/bin.mjs');

/** These rows take 1 GB with their index. ROWS chooses another size. */
const largeRowCount = Number(process.env.ROWS ?? 4_200_000);

const migrations = [
  'CREATE TABLE orders (id {id}, email TEXT NOT NULL, cents BIGINT NOT NULL, placed {timestamp}, note TEXT)',
];

const fillSql = (rowCount: number): string => `INSERT INTO orders OVERRIDING SYSTEM VALUE
  SELECT n, 'customer' || n % 100000 || '@example.com', n % 10000, to_timestamp(1700000000 + n),
    'Please leave the parcel with the neighbour if nobody is at home. Reference of the payment: '
      || md5(n::text)
  FROM generate_series(1, ${rowCount}) n`;

/** Makes the command print its peak resident memory in KiB when it exits. */
const printPeak =
  "data:text/javascript,process.on('exit', () => console.log(process.resourceUsage().maxRSS))";

interface Run {
  readonly seconds: number;
  readonly output: string;
}

/** Times `backup` and `restore` beside PostgreSQL's own programs, at two sizes. */
export async function benchBackup(): Promise<void> {
  const rows = [...(await measure(largeRowCount / 10)), ...(await measure(largeRowCount))];

  writeBenchmarkReport('backup', [
    {
      title: 'One table on PostgreSQL',
      lines: [
        '| command | database MB | s | pg_dump or pg_restore, s | ratio | peak MiB |',
        '|---|---:|---:|---:|---:|---:|',
        ...rows,
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- backup` times each whole command once for each size, with a local server.',
        '`backup` includes reading the archive back.',
        'The references are `pg_dump --format=custom --compress=1` into a file,',
        'and `pg_restore --single-transaction` of that file.',
        'The target is a ratio of at most 1.3 at 1 GB. The peak is the resident memory of the command alone.',
      ],
    },
  ]);
}

async function measure(rowCount: number): Promise<string[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-bench-backup-'));
  await using resources = new AsyncDisposableStack();
  const newUrl = async (): Promise<string> =>
    resources.adopt(await newPostgres(), (database) => database.remove()).place.url;

  const run = async (url: string, program: string, ...args: string[]): Promise<Run> => {
    await askPostgres('CHECKPOINT');
    return timed(program, args, folder.path, url);
  };
  const holdfast = (url: string, ...args: string[]): Promise<Run> =>
    run(url, process.execPath, '--import', printPeak, holdfastBin, ...args);

  createProject(folder.path);
  const url = await newUrl();
  await holdfast(url, 'db', 'migrate');
  await askPostgres(fillSql(rowCount), url);
  await askPostgres('VACUUM orders', url);
  const [size] = await askPostgres('SELECT pg_database_size(current_database()) / 1000000 AS mb', url);

  const dump = await run(url, 'pg_dump', '--format=custom', '--compress=1', '--file=a.dump', url);
  const backup = await holdfast(url, 'backup', 'a.tgz');
  const load = await run(url, 'pg_restore', '--single-transaction', `--dbname=${await newUrl()}`, 'a.dump');
  const restore = await holdfast(await newUrl(), 'restore', 'a.tgz', '--yes');

  const rowOf = (name: string, own: Run, reference: Run): string => {
    const peakMib = Math.round(Number(own.output.trim().split('\n').at(-1)) / 1_024);
    const times = `${own.seconds.toFixed(1)} | ${reference.seconds.toFixed(1)}`;
    const ratio = (own.seconds / reference.seconds).toFixed(2);
    return `| ${name} | ${size?.mb} | ${times} | ${ratio} | ${peakMib} |`;
  };
  return [rowOf('backup', backup, dump), rowOf('restore', restore, load)];
}

function createProject(folder: string): void {
  const files = {
    'orders.mjs': { name: 'orders', database: { migrations } },
    'holdfast.config.mjs': { services: { orders: { module: './orders.mjs' } } },
  };
  for (const [name, value] of Object.entries(files))
    writeFileSync(join(folder, name), `export default ${JSON.stringify(value)};`);
}

async function timed(program: string, args: string[], cwd: string, url: string): Promise<Run> {
  const startMs = performance.now();
  const env = { ...process.env, DATABASE_URL: url };
  const child = spawn(program, args, { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const output = child.stdout.setEncoding('utf8').toArray();

  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}.`);
  return { seconds: (performance.now() - startMs) / 1_000, output: (await output).join('') };
}
