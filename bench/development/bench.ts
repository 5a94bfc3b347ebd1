import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findBaseline } from '../measure/baseline.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, medianRatio, runRotatingRounds, runRoundsAtOnce } from '../measure/rounds.ts';
import { installProject, templateServiceCount } from './project.ts';
import {
  editsPerRound,
  measureFloorReloadMs,
  measureFloorReloads,
  measureReloads,
  measureServeReloadMs,
  type Reloads,
} from './reload.ts';
import { measureFloorCpuMs, measureServeCpuMs } from './start.ts';

const sizes = [
  { serviceCount: templateServiceCount, startRounds: 21, reloadRounds: 5 },
  { serviceCount: 10 * templateServiceCount, startRounds: 7, reloadRounds: 1 },
];

const serveReloadRounds = 2;
const serveReloadLabel = '`serve --watch`: a contract is edited, until the new code responds';

const reloadFigures: Readonly<Record<string, (reloads: Reloads) => number>> = {
  '`up --watch`: a service is edited, until its old code is gone': ({ service }) => service.oldCodeGoneMs,
  '`up --watch`: a service is edited, until it has restarted': ({ service }) => service.allRestartedMs,
  '`up --watch`: a contract is edited, until all old code is gone': ({ contract }) =>
    contract.oldCodeGoneMs,
  '`up --watch`: a contract is edited, until all have restarted': ({ contract }) => contract.allRestartedMs,
};

/** Measures what a developer waits for in a new project: the start of `serve`, and a reload by `--watch`. */
export async function benchDevelopment(): Promise<void> {
  const baseline = process.env.BASELINE === undefined ? undefined : findBaseline();
  const isServeWatchOnly = process.env.ONLY === 'serve-watch';
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-bench-development-'));
  const projectOf = (name: string): string => path.join(folder.path, name === 'floor' ? 'own' : name);

  installProject(path.resolve(import.meta.dirname, '../..'), projectOf('own'));
  if (baseline) installProject(baseline.root, projectOf(baseline.version));

  const references = baseline ? ['floor', baseline.version] : ['floor'];
  const candidates = ['own', ...references];
  const titles = ['services', 'ms', "the floor's ms", ...references.map((name) => `/ ${name}`)];
  const table = [`| | ${titles.join(' | ')} |`, `|---|${'---:|'.repeat(titles.length)}`];

  for (const { serviceCount, startRounds, reloadRounds } of sizes) {
    const start = (name: string): Promise<number> =>
      name === 'floor'
        ? measureFloorCpuMs(projectOf(name))
        : measureServeCpuMs(projectOf(name), serviceCount);
    const reload = (name: string): Promise<Reloads> =>
      name === 'floor'
        ? measureFloorReloads(projectOf(name))
        : measureReloads(projectOf(name), serviceCount);

    const serveReload = (name: string): Promise<number> =>
      name === 'floor'
        ? measureFloorReloadMs(projectOf(name))
        : measureServeReloadMs(projectOf(name), serviceCount);

    // The first runs fill the compile caches, and create the databases.
    await runRoundsAtOnce(candidates, 1, start);

    const serveReloads = await runRotatingRounds(['own', 'floor'], serveReloadRounds, serveReload);
    table.push(rowOf(`${serveReloadLabel} | ${serviceCount}`, serveReloads, (ms) => ms));
    if (isServeWatchOnly) continue;

    if (serviceCount === templateServiceCount) await runRotatingRounds(candidates, 1, reload);
    const starts = await runRoundsAtOnce(candidates, startRounds, start);
    table.push(rowOf(`\`serve\` to its first response, CPU | ${serviceCount}`, starts, (cpuMs) => cpuMs));

    const reloads = await runRotatingRounds(candidates, reloadRounds, reload);
    for (const [label, figureOf] of Object.entries(reloadFigures)) {
      table.push(rowOf(`${label} | ${serviceCount}`, reloads, figureOf));
    }
  }

  if (isServeWatchOnly) return console.log(table.join('\n'));
  writeBenchmarkReport('development', [
    { title: 'Results', lines: table },
    { title: 'Method', lines: method },
  ]);
}

/** The samples are those of this checkout, then of the floor, then of the baseline if there is one. */
function rowOf<Sample>(
  label: string,
  samples: ReadonlyMap<string, readonly Sample[]>,
  figureOf: (sample: Sample) => number,
): string {
  const [own = [], floor = [], ...others] = samples.values();
  const times = [own, floor].map((each) => Math.round(median(each.map(figureOf))).toLocaleString('en'));
  const ratios = [floor, ...others].map((reference) => medianRatio(own, reference, figureOf).toFixed(2));
  return `| ${[label, ...times, ...ratios].join(' | ')} |`;
}

const method = [
  '`npm run bench -- development` packs this checkout, and runs `holdfast init` in a new project with that',
  'tarball, and likewise for the checkout in `BASELINE`. The template has three services on SQLite, with two',
  'instances each under `up --watch`. The larger size adds services that import the same contracts.',
  '',
  'Under `up`, orders are placed meanwhile, and old code is gone when its last instance drains.',
  'A failed request ends the benchmark.',
  'The floor is [one process](../development/floor/main.ts) with Fastify,',
  'Kysely, zod and one route at both sizes, under `node --watch`, which refuses requests while it restarts.',
  '',
  'All start from a warm compile cache. In a round, the starts run at once, and the reloads take turns.',
  'Figures are medians, and ratios are taken within a round.',
  `\`serve --watch\` has ${serveReloadRounds} rounds of ${editsPerRound} edits, three seconds apart.`,
  ...sizes.map(
    ({ serviceCount, startRounds, reloadRounds }) =>
      `Rounds at ${serviceCount} services: ${startRounds} of the start, and ${reloadRounds} of the reloads.`,
  ),
];
