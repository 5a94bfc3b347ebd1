import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { findBaseline } from '../measure/baseline.ts';
import { writeBenchmarkReport } from '../measure/report.ts';
import { median, medianRatio, rotateCandidatesForRound } from '../measure/rounds.ts';
import type { Subject } from './subject.ts';
import { subjects } from './subjects/index.ts';

const roundsMin = 4;
const roundsMax = 15;
/** After this long, no round begins beyond the minimum. */
const subjectBudgetMs = 5_000;

const ownRoot = path.resolve(import.meta.dirname, '../..');

interface Candidate {
  readonly child: ChildProcess;
  /** For each size, the time in each round. */
  readonly timesMs: number[][];
}

/** Times paths that no other benchmark covers, at a usual size and at ten times that. */
export async function benchScale(): Promise<void> {
  const baseline = process.env.BASELINE === undefined ? undefined : findBaseline();
  const wanted = process.env.SUBJECTS;
  // A checkout without its build would start every command more slowly.
  if (baseline) (await import(path.join(baseline.root, 'tools/build/ensure.ts'))).ensureSharedBuild();

  const figures = ['size', 'rounds', 'ms', '/ the size before', '/ peer'];
  if (baseline) figures.push(`/ ${baseline.version}`);
  const table = [`| subject | ${figures.join(' | ')} |`, `|---|${'---:|'.repeat(figures.length)}`];
  console.log(table.join('\n'));
  for (const subject of subjects.filter(({ name }) => new RegExp(wanted ?? '').test(name))) {
    const rows = await measure(subject, baseline?.root);
    console.log(rows.join('\n'));
    table.push(...rows);
  }
  if (wanted !== undefined) return;

  writeBenchmarkReport('scale', [
    { title: 'Results', lines: table },
    { title: 'Method', lines: method },
  ]);
}

async function measure(subject: Subject, baselineRoot: string | undefined): Promise<string[]> {
  await using cleanup = new AsyncDisposableStack();
  const own = await startCandidate(subject, ownRoot, 'holdfast', cleanup);
  const peer = subject.peer && (await startCandidate(subject, ownRoot, 'peer', cleanup));
  const baseline = baselineRoot && (await startCandidate(subject, baselineRoot, 'holdfast', cleanup));
  const candidates = [own, peer, baseline].flatMap((each) => each || []);

  const startMs = performance.now();
  const isInBudget = (round: number): boolean =>
    round <= roundsMin || (round <= roundsMax && performance.now() - startMs < subjectBudgetMs);
  for (let round = 1; isInBudget(round); round++) {
    for (const index of subject.sizes.keys()) {
      for (const { child, timesMs } of rotateCandidatesForRound(round, candidates)) {
        child.send(index);
        timesMs[index]?.push(await responseOf(child));
      }
    }
  }

  return subject.sizes.map((size, index) => {
    const timesMs = own.timesMs[index] ?? [];
    const ratioTo = (others: readonly number[] | undefined): string =>
      others ? medianRatio(timesMs, others, (ms) => ms).toFixed(2) : '';
    const cells = [
      index === 0 ? subject.name : '',
      `${subject.unit}: ${size.toLocaleString('en')}`,
      timesMs.length,
      median(timesMs).toLocaleString('en', { maximumSignificantDigits: 3 }),
      ratioTo(own.timesMs[index - 1]),
      peer ? `${ratioTo(peer.timesMs[index])} of ${subject.peer?.name}` : '',
      ...(baseline ? [ratioTo(baseline.timesMs[index])] : []),
    ];
    return `| ${cells.join(' | ')} |`;
  });
}

async function startCandidate(
  subject: Subject,
  root: string,
  side: 'holdfast' | 'peer',
  cleanup: AsyncDisposableStack,
): Promise<Candidate> {
  const options = { cwd: root, execArgv: ['--disable-warning=DatabaseWarning'] };
  const child = fork(path.join(import.meta.dirname, 'main.ts'), [subject.name, side], options);
  const exited = once(child, 'exit');
  cleanup.defer(async () => {
    if (child.connected) child.disconnect();
    await exited;
  });

  await responseOf(child);
  return { child, timesMs: subject.sizes.map(() => []) };
}

function responseOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error(`${child.spawnargs.join(' ')} ended without a result.`));
    child.once('exit', fail).once('message', (message) => {
      child.off('exit', fail);
      resolve(Number(message));
    });
  });
}

const method = [
  '`npm run bench -- scale`. `SUBJECTS=<regular expression>` chooses subjects by name, and writes no file.',
  'A subject runs in a process of its own, and so do its peer and the checkout in `BASELINE`. They take',
  'turns, after a warm-up at each size. Figures are medians of the rounds, and ratios are taken within',
  'a round. A subject whose name ends in CPU gives the user and system time of one operation, in the',
  "process that serves it, so without PostgreSQL's. The others give elapsed time, which for a command and",
  'for the warehouse includes the start of the process. [The subjects](../scale/subjects) have the inputs.',
  '',
  'The peers do less. node:sqlite keeps no history of migrations. Fastify has no gateway and does not',
  'validate a form, but it writes even a small file to disk, which Holdfast keeps in memory.',
];
