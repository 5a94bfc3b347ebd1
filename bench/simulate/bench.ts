import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { postgresUrl } from 'holdfast/database/testing/postgres';
import { SimulationFailure, simulate } from 'holdfast/simulate';
import { buggyExampleApps, fuzzBuggyExampleApp } from '../../simulations/gallery/gallery.ts';
import { writeBenchmarkReport } from '../measure/report.ts';

const seeds = 60;
const heapSampleMs = 3_000;
const released = process.env.HOLDFAST_BENCH_RELEASED;

interface Measured {
  readonly title: string;
  readonly lines: string[];
  readonly summary: string[];
}

/** How fast exploration finds bugs and covers a service, and how fast random seeds run. */
export async function benchSimulate(): Promise<void> {
  const parts = [await findBugs(), await exploreWideService(), playSeeds()];
  writeBenchmarkReport('simulate', [
    ...parts,
    { title: 'Summary', lines: parts.flatMap(({ summary }) => summary) },
    { title: 'Method', lines: method },
  ]);
}

async function findBugs(): Promise<Measured> {
  const lines = ['| application | found | CPU, s |', '|---|---|---:|'];
  const times: number[] = [];

  for (const app of buggyExampleApps) {
    const before = process.cpuUsage();
    const postgres = 'needsPostgres' in app ? postgresUrl : undefined;
    const isFound = await fuzzBuggyExampleApp(app.name, { isFixed: false, postgres }).then(
      () => false,
      (error: unknown) => error instanceof SimulationFailure || Promise.reject(error),
    );
    const { user, system } = process.cpuUsage(before);
    const cpuS = (user + system) / 1e6;
    times.push(isFound ? cpuS : Number.MAX_VALUE);
    lines.push(`| ${app.name} | ${isFound ? 'yes' : 'no'} | ${cpuS.toFixed(1)} |`);
  }

  const medianS = times.sort((a, b) => a - b)[Math.floor(times.length / 2)] ?? 0;
  const summary = [`- CPU for the median bug: ${medianS.toFixed(1)} s`];
  return { title: 'The gallery, without scenarios', lines, summary };
}

async function exploreWideService(): Promise<Measured> {
  setFlagsFromString('--expose-gc');
  const collect: () => void = runInNewContext('gc');
  const heapsMib: number[] = [];
  const sampling = setInterval(() => {
    collect();
    heapsMib.push(Math.round(process.memoryUsage().heapUsed / 2 ** 20));
  }, heapSampleMs);

  const startMs = performance.now();
  const services = [new URL('./wide-service.ts', import.meta.url)];
  const { exploration } = await simulate({ services, seeds: 0 }).finally(() => clearInterval(sampling));
  const elapsedS = (performance.now() - startMs) / 1_000;

  const half = Math.ceil(heapsMib.length / 2);
  const growth = Math.max(...heapsMib.slice(-half)) / Math.max(...heapsMib.slice(0, half));
  const { reached = [], pairs, points, trials } = exploration ?? {};
  const figures = [reached.length, pairs, points, trials, elapsedS.toFixed(0), Math.max(...heapsMib)];
  return {
    title: 'A service of 20 operations',
    lines: [
      '| operations reached | pairs | points | trials | seconds | largest live heap, MiB |',
      '|---:|---:|---:|---:|---:|---:|',
      `| ${figures.join(' | ')} |`,
    ],
    summary: [`- live heap of the second half / the first: ${growth.toFixed(2)}`],
  };
}

function playSeeds(): Measured {
  const lines = ['| database | seeds/s | seeds/s of 0.3.0 |', '|---|---:|---:|'];
  const summary: string[] = [];

  for (const [engine, url] of Object.entries({ SQLite: [], PostgreSQL: [postgresUrl] })) {
    const measure = (checkout: string): number => {
      const args = [join(import.meta.dirname, 'seeds.ts'), checkout, String(seeds), ...url];
      return Number(execFileSync(process.execPath, args, { encoding: 'utf8' }));
    };
    const perS = measure(join(import.meta.dirname, '../..'));
    const releasedPerS = released === undefined ? undefined : measure(released);
    lines.push(`| ${engine} | ${perS.toFixed(1)} | ${releasedPerS?.toFixed(1) ?? 'not measured'} |`);

    if (releasedPerS === undefined || engine !== 'SQLite') continue;
    const ratio = perS / releasedPerS;
    summary.push(`- seeds/s on SQLite / that of 0.3.0: ${ratio.toFixed(2)}`);
  }
  return { title: "Random seeds of the shop's scenario", lines, summary };
}

const method = [
  '`npm run bench -- simulate`. One process explores each application with generated calls.',
  'The time of a bug includes confirming and shortening it, and exploring on. A miss counts as infinite.',
  `The live heap is read after a collection every ${heapSampleMs / 1_000} s.`,
  `A new process plays ${seeds} seeds of the \`init\` shop, after ${seeds / 6} to warm up,`,
  'with all kinds of faults, the gateway, the registry and two instances of each of three services.',
  'PostgreSQL runs on the same machine.',
  '`HOLDFAST_BENCH_RELEASED` names an installed checkout of 0.3.0, which is measured in turn.',
];
