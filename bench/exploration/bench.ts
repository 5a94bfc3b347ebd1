import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { writeBenchmarkReport } from '../measure/report.ts';
import { unusedRowCount, writeGiftCardProject } from './gift-cards.ts';

const current = join(import.meta.dirname, '../..');
const released = process.env.BASELINE;
const rounds = 2;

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
  const lines = ['| | CPU, s | CPU of 0.6.0, s |', '|---|---:|---:|'];
  const measure = (name: string, flags: string[]) => {
    const ownRuns: number[] = [];
    const releasedRuns: number[] = [];
    for (let round = 0; round < rounds; round++) {
      ownRuns.push(cpuSecondsOf(folder, current, flags));
      if (released !== undefined) releasedRuns.push(cpuSecondsOf(folder, resolve(released), flags));
    }

    const ownS = Math.min(...ownRuns);
    const releasedS = released === undefined ? undefined : Math.min(...releasedRuns);
    lines.push(`| ${name} | ${ownS.toFixed(1)} | ${releasedS?.toFixed(1) ?? 'not measured'} |`);
    return { ownS, releasedS };
  };

  const passing = measure('the correct program', correct);
  measure('the correct program, without random seeds', [...correct, '--seeds', '0']);
  const small = measure('the program with its bug', buggy);
  const large = measure('the bug beside unused rows', withRows);

  const ratios = [
    ratioLine(
      `CPU with ${unusedRowCount.toLocaleString('en')} unused rows / with none`,
      large.ownS / small.ownS,
    ),
  ];
  if (passing.releasedS !== undefined)
    ratios.push(ratioLine('CPU for the correct program / that of 0.6.0', passing.ownS / passing.releasedS));

  writeBenchmarkReport('exploration', [
    { title: "The guide's gift cards", lines },
    { title: 'Ratios', lines: ratios },
    { title: 'Method', lines: method },
  ]);
}

const ratioLine = (name: string, ratio: number): string => `- ${name}: ${ratio.toFixed(2)}`;

function cpuSecondsOf(folder: string, checkout: string, flags: string[]): number {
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
  const hasRace = exploration?.findings.some(({ check }: { check: string }) => check === 'race');
  const isRight = flags.includes('correct.js') ? passed : hasRace;
  if (!isRight) throw new Error(`${command.join(' ')} gave the wrong result: ${stderr}`);

  const times = stderr.trim().split('\n').at(-1) ?? '';
  return times.split(' ').reduce((sum, text) => sum + Number(text), 0);
}

const method = [
  '`npm run bench -- exploration`. The command runs with its defaults, which are 5 random seeds after a',
  'passing exploration. CPU time includes the workers and their PostgreSQL servers.',
  '`BASELINE` names an installed checkout of 0.6.0. The versions take turns, and each has',
  `the best of ${rounds} runs, the first of which fills its compile cache.`,
];
