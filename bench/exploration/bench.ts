import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { formatBenchmarkTarget, writeBenchmarkReport } from '../measure/report.ts';
import { unusedRowCount, writeGiftCardProject } from './gift-cards.ts';

const current = join(import.meta.dirname, '../..');
const released = process.env.HOLDFAST_BENCH_RELEASED;
const rounds = 2;
/** The release does not finish beside the unused rows, so it is stopped. */
const releasedBudgetS = 20;

const correct = ['--program', 'correct.js', '--schema', 'small.sql'];
const buggy = ['--program', 'buggy.js', '--schema', 'small.sql'];
const withRows = ['--program', 'buggy.js', '--schema', 'large.sql'];

/** What `holdfast simulate` costs for a small program, and what a large unused table adds to that. */
export function benchExploration(): void {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  try {
    writeGiftCardProject(folder);
    compare(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function compare(folder: string): void {
  const lines = ['| | CPU, s | CPU of 0.4.0, s |', '|---|---:|---:|'];
  const measure = (name: string, flags: string[], releasedFlags = flags) => {
    const runs = Array.from({ length: rounds }, () => simulate(folder, current, flags));
    const ownS = Math.min(...runs.map(({ cpuS }) => cpuS));
    const old = released === undefined ? undefined : simulate(folder, resolve(released), releasedFlags);
    const oldText = old && `${old.isStopped ? 'over ' : ''}${old.cpuS.toFixed(1)}`;
    lines.push(`| ${name} | ${ownS.toFixed(1)} | ${oldText ?? 'not measured'} |`);
    return { ownS, releasedS: old?.cpuS };
  };

  if (released !== undefined) simulate(folder, resolve(released), [...correct, '--seeds', '0']);
  const passing = measure('the correct program', correct);
  measure('the correct program, without random seeds', [...correct, '--seeds', '0']);
  const small = measure('the program with its bug', buggy);
  const large = measure('the bug beside unused rows', withRows, [
    ...withRows,
    '--budget',
    String(releasedBudgetS),
  ]);

  const targets = [
    atMost(
      `CPU with ${unusedRowCount.toLocaleString('en')} unused rows / with none`,
      large.ownS / small.ownS,
      2,
    ),
  ];
  if (passing.releasedS !== undefined)
    targets.push(
      atMost('CPU for the correct program / that of 0.4.0', passing.ownS / passing.releasedS, 0.5),
    );

  writeBenchmarkReport('exploration', [
    { title: "The guide's gift cards", lines },
    { title: 'Targets', lines: targets },
    { title: 'Method', lines: method },
  ]);
}

const atMost = (name: string, ratio: number, ratioMax: number): string =>
  formatBenchmarkTarget(`${name} at most ${ratioMax}`, ratio <= ratioMax, ratio.toFixed(2));

function simulate(folder: string, checkout: string, flags: string[]): { cpuS: number; isStopped: boolean } {
  const command = [process.execPath, join(checkout, 'src/cli/bin.mjs'), 'simulate', ...flags];
  const { stdout, stderr } = spawnSync(
    'bash',
    ['-c', 'time "$@" --requests checkout.har --json', '-', ...command],
    {
      cwd: folder,
      encoding: 'utf8',
      env: {
        ...process.env,
        TIMEFORMAT: '%U %S',
        LC_ALL: 'C',
        NODE_COMPILE_CACHE: join(folder, 'compiled'),
      },
    },
  );

  const { passed, exploration } = JSON.parse(stdout || '{}');
  const isStopped = flags.includes('--budget') && !exploration?.isComplete;
  const hasRace = exploration?.findings.some(({ check }: { check: string }) => check === 'race');
  const isRight = flags.includes('correct.js') ? passed : hasRace;
  if (!isRight && !isStopped) throw new Error(`${command.join(' ')} gave the wrong result: ${stderr}`);

  const times = stderr.trim().split('\n').at(-1) ?? '';
  return { cpuS: times.split(' ').reduce((sum, text) => sum + Number(text), 0), isStopped };
}

const method = [
  '`npm run bench -- exploration`. The command runs with its defaults, which are 5 random seeds after a',
  'passing exploration, and 100 in 0.4.0. CPU time includes the workers and their PostgreSQL servers.',
  `This version has the best of ${rounds} runs, the first of which fills its compile cache.`,
  '`HOLDFAST_BENCH_RELEASED` names an installed checkout of 0.4.0, which runs once with a warm cache,',
  `and beside the unused rows with a budget of ${releasedBudgetS} s.`,
];
