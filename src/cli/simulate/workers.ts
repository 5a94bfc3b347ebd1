import { fork } from 'node:child_process';
import { dirname } from 'node:path';
import type { SeedResult } from '../../verification/simulate/index.ts';
import { limits } from '../limits.ts';
import type { Report, Task } from './wire.ts';

export interface SeedRange {
  readonly first: number;
  readonly count: number;
  readonly workers: number;
}

/** Plays the seeds in worker processes. Resolves to the text of the first failure, if there is one. */
export async function playSeeds(
  task: Task,
  { first, count, workers }: SeedRange,
  stopped: AbortSignal,
  onPassed: (result: SeedResult) => void,
): Promise<string | undefined> {
  let next = first;
  let failure: string | undefined;
  const hasMore = (): boolean => next < first + count && failure === undefined && !stopped.aborted;
  const runWorker = (): Promise<void> =>
    new Promise((resolve) => {
      const worker = fork(new URL('./main.ts', import.meta.url), { cwd: dirname(task.configFile) });
      let played = 0;
      worker.on('message', (report: Report) => {
        if (report.type === 'passed') onPassed(report.result);
        if (report.type === 'failed') failure ??= report.text;
        // A worker is replaced now and then, since a package may keep memory of every run.
        worker.send(hasMore() && played++ < limits.seedsPerWorker ? next++ : (null as never), () => {});
      });
      worker.on('exit', (code, signal) => {
        if (code !== 0 && !stopped.aborted)
          failure ??= `A worker of the simulation ended with ${signal ?? `code ${code}`}.`;
        resolve();
      });
      worker.send(task, () => {});
    });
  const keepWorking = async (): Promise<void> => {
    while (hasMore()) await runWorker();
  };
  await Promise.all(Array.from({ length: Math.min(workers, count) }, keepWorking));
  return failure;
}
