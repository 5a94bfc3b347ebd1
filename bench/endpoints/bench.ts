import path from 'node:path';
import { PostgresCluster } from '../../src/storage/database/testing/postgres/index.ts';
import { FrameworkProcesses } from '../compare/stack.ts';
import { type MeasuredProcess, startMeasuredProcess } from '../measure/child.ts';
import { interleavedLoadSliceMs, runInterleavedRounds } from '../measure/in-turns.ts';
import { requireProgram } from '../measure/programs.ts';
import { formatFigure, formatThroughputTable, writeBenchmarkReport } from '../measure/report.ts';
import { type ThroughputSummaryRow, throughputSummaryRows } from '../measure/rounds.ts';
import { articleCount, articlesPerPage } from './work.ts';

const rounds = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 5);
const load = { connections: 32, seconds: 2 };
const peer = 'fastify';

const operations = [
  { title: 'A point read', target: '/articles/5000' },
  { title: `${articlesPerPage} rows`, target: '/pages/5000' },
  {
    title: 'An insert in a transaction',
    target: '/articles',
    script: path.join(import.meta.dirname, 'add.lua'),
  },
];

/** Measures typed operations on PostgreSQL beside Fastify with zod and Kysely. */
export async function benchEndpoints(): Promise<void> {
  requireProgram('wrk', 'wrk');
  await using platform = await FrameworkProcesses.start('holdfast', 0);
  await using cleanUp = new AsyncDisposableStack();
  const cluster = cleanUp.adopt(await PostgresCluster.start({ replicas: 0 }), (each) => each.remove());
  const servers: Record<string, MeasuredProcess> = {};
  for (const name of [peer, 'holdfast']) {
    await cluster.primary.ask(`CREATE DATABASE ${name}`);
    const env = { ...platform.env, DATABASE_URL: `postgres://postgres@${cluster.primary.name}/${name}` };
    const server = await startMeasuredProcess(path.join(import.meta.dirname, `${name}.ts`), [], env);
    servers[name] = cleanUp.adopt(server, (each) => each.stop());
  }
  const results: { title: string; measured: ThroughputSummaryRow[] }[] = [];
  for (const { title, target: url, ...script } of operations) {
    await runInterleavedRounds(servers, 1, url, { ...load, ...script });
    results.push({
      title,
      measured: throughputSummaryRows(
        await runInterleavedRounds(servers, rounds, url, { ...load, ...script }),
        peer,
      ),
    });
  }
  const keyFigures = results.map(({ title, measured }) => {
    const ratio = measured.at(-1)?.ratio ?? Number.NaN;
    return formatFigure(`${title.toLowerCase()}, throughput / ${peer}`, ratio.toFixed(2));
  });
  writeBenchmarkReport('endpoints', [
    ...results.map(({ title, measured }) => ({ title, lines: formatThroughputTable(measured, peer) })),
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  `\`npm run bench -- endpoints\`. wrk with ${load.connections} connections loads the servers in turns of`,
  `${interleavedLoadSliceMs} ms. After one round of warm-up, ` +
    `medians of ${rounds} rounds of ${load.seconds} s for each.`,
  'Both validate input and output with the same zod schemas, and send the same Kysely queries to a table',
  `of ${articleCount} rows, in databases of one PostgreSQL server without fsync. ` +
    'Holdfast registers and exports',
  "telemetry, and its transaction is serializable where Fastify's is read committed. CPU time is the Node",
  "process's alone. Both prepare their statements, and Fastify has response schemas, as its docs advise.",
];
