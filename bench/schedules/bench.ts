import { fork } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { must } from 'holdfast/std';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import type { SchedulerTrial } from './trial.ts';

const count = Number(process.env.HOLDFAST_BENCH_SCHEDULES ?? 100_000);
const fewCount = count / 100;
const runMsMax = 60_000;

/** Measures many schedules that are due at the same time, beside BullMQ and DBOS. */
export async function benchSchedules(): Promise<void> {
  const own = await trialOf('holdfast', count);
  const few = await trialOf('holdfast', fewCount);
  const peers = { bullmq: await trialOf('bullmq', count), DBOS: await trialOf('DBOS', count) };

  const rows = Object.entries({ holdfast: own, ...peers }).map(([name, trial]) =>
    rowOf(name, trial, count),
  );
  const table = [
    '| | create, s | until the last has run, s | idle, % of a core | heap, MiB |',
    '|---|---:|---:|---:|---:|',
    ...rows,
    rowOf(`holdfast, ${fewCount.toLocaleString('en')} schedules`, few, fewCount),
  ];

  const advantage = (figure: 'createMs' | 'runMs' | 'idleShare'): string => {
    const best = Math.min(...Object.values(peers).map((trial) => trial[figure]));
    return (best / own[figure]).toFixed(2);
  };
  const keyFigures = [
    formatFigure("the better peer's time to create / ours", advantage('createMs')),
    formatFigure("the better peer's time until the last run / ours", advantage('runMs')),
    formatFigure("the better peer's idle CPU / ours", advantage('idleShare')),
  ];

  writeBenchmarkReport('schedules', [
    { title: `${count.toLocaleString('en')} schedules that are due in the same second`, lines: table },
    { title: 'Summary', lines: keyFigures },
    { title: 'Method', lines: method },
  ]);
}

const method = [
  '`npm run bench -- schedules`, with PostgreSQL at 127.0.0.1:5432 and Redis at 127.0.0.1:6379. Each',
  'scheduler runs once, in a process of its own, where 64 callers create one daily schedule in each call.',
  "The handler is empty. Idle CPU and the heap are that process's, just before the due time, without the",
  'server. DBOS is idle after its first minute, in which it polls faster, and it delays each run by up to',
  `10 s at random. A scheduler gets ${runMsMax / 1_000} s for its runs.`,
  "V8's collections after the load may fall into the idle time, and then add up to 2 % of a core.",
  'Holdfast takes 1,000 jobs at once, and BullMQ 100.',
  'In Holdfast each customer is a group. Holdfast and DBOS commit durably, and BullMQ is only as durable as',
  'that Redis is configured to be.',
];

async function trialOf(name: string, size: number): Promise<SchedulerTrial> {
  const args = [name, `${size}`, `${runMsMax}`];
  const child = fork(path.join(import.meta.dirname, 'trial.ts'), args, { execArgv: ['--expose-gc'] });
  let trial: SchedulerTrial | undefined;
  child.on('message', (message: SchedulerTrial) => {
    trial = message;
  });

  await once(child, 'close');
  console.log(name, size, trial);
  return must(trial, `a result of ${name}`);
}

function rowOf(name: string, trial: SchedulerTrial, size: number): string {
  const seconds = (ms: number): string => (ms / 1_000).toFixed(1);
  const unfinished = `over ${seconds(trial.runMs)}, with ${trial.runCount.toLocaleString('en')} run`;
  const cells = [
    name,
    seconds(trial.createMs),
    trial.runCount < size ? unfinished : seconds(trial.runMs),
    (100 * trial.idleShare).toFixed(2),
    (trial.heapBytes / 2 ** 20).toFixed(0),
  ];
  return `| ${cells.join(' | ')} |`;
}
