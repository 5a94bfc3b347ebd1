/** Measures one scheduler in a process of its own: `node trial.ts <candidate> <count> <runMsMax>`. */
import { setTimeout } from 'node:timers/promises';
import { must } from 'holdfast/std';
import { schedulerCandidates } from './candidates.ts';

export interface SchedulerTrial {
  readonly createMs: number;
  /** From the due time until the last run that was seen. */
  readonly runMs: number;
  /** How many schedules have run by then. */
  readonly runCount: number;
  /** The share of a core that the process uses, and its heap after a garbage collection. */
  readonly idleShare: number;
  readonly heapBytes: number;
}

const callers = 64;
const [name = '', countText, runMsMaxText] = process.argv.slice(2);
const count = Number(countText);
const sampleCount = Math.min(count, 2_000);

const hasRun = new Uint8Array(count);
const runs = { count: 0, lastMs: 0 };
const scheduler = await must(
  schedulerCandidates[name],
  name,
)((customer) => {
  if (hasRun[customer] === 0) runs.count += 1;
  hasRun[customer] = 1;
  runs.lastMs = Date.now();
});
const settledMs = Date.now() + (scheduler.startupMs ?? 0);

async function createMsOf(first: number, end: number, dueMs: number): Promise<number> {
  const due = new Date(dueMs);
  const cron = `${due.getUTCSeconds()} ${due.getUTCMinutes()} ${due.getUTCHours()} * * *`;
  const startMs = performance.now();

  let next = first;
  const caller = async (): Promise<void> => {
    while (next < end) await scheduler.create(next++, cron);
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return performance.now() - startMs;
}

async function measure(): Promise<SchedulerTrial> {
  // A sample, which is due much later, warms the code up and says when all will have been created.
  const sampleMs = await createMsOf(count, count + sampleCount, Date.now() + 12 * 3_600_000);
  const createdMs = Math.max(settledMs, Date.now() + (1.5 * sampleMs * count) / sampleCount);
  const dueMs = Math.ceil((createdMs + scheduler.idleMs) / 1_000 + 5) * 1_000;

  const createMs = await createMsOf(0, count, dueMs);
  const idleFromMs = dueMs - scheduler.idleMs - 1_000;
  if (Date.now() > idleFromMs) throw new Error(`${name} has not created its schedules in time.`);

  await setTimeout(idleFromMs - Date.now() - 2_000);
  gc?.();
  await setTimeout(idleFromMs - Date.now());
  const cpuBefore = process.cpuUsage();
  await setTimeout(scheduler.idleMs);
  const { user, system } = process.cpuUsage(cpuBefore);
  gc?.();
  const heapBytes = process.memoryUsage().heapUsed;

  while (runs.count < count && Date.now() < dueMs + Number(runMsMaxText)) await setTimeout(50);
  const runMs = (runs.count < count ? Date.now() : runs.lastMs) - dueMs;
  const idleShare = (user + system) / 1_000 / scheduler.idleMs;
  return { createMs, runMs, runCount: runs.count, idleShare, heapBytes };
}

try {
  const trial = await measure();
  await new Promise((resolve) => process.send?.(trial, resolve));
} catch (error) {
  // A thrown error would not end the process, because DBOS's `remove` ignores uncaught exceptions.
  console.error(error);
}
await scheduler.remove();
process.exit();
