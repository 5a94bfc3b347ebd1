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
  /** The seeds of workers for which PostgreSQL had no connection left. */
  const returned: number[] = [];
  let failure: string | undefined;
  const hasMore = (): boolean =>
    (next < first + count || returned.length > 0) && failure === undefined && !stopped.aborted;
  /** Resolves to false if PostgreSQL had no connection for it. */
  const runWorker = (isAlone: boolean): Promise<boolean> =>
    new Promise((resolve) => {
      const worker = fork(new URL('./main.ts', import.meta.url), { cwd: dirname(task.configFile) });
      // After a second Ctrl-C, a worker may be in an endless loop of the user's code.
      const kill = (): void => void worker.kill('SIGKILL');
      process.once('exit', kill);
      let [played, hasRoom] = [0, true];
      let seed: number | null = null;
      worker.on('message', (report: Report) => {
        if (report.type === 'passed') onPassed(report.result);
        if (report.type === 'failed') {
          hasRoom = isAlone || !report.isServerFull;
          if (hasRoom) failure ??= report.text;
          else if (seed !== null) returned.push(seed);
        }
        // A worker is replaced periodically, because a package may leak memory on every run.
        seed = hasRoom && hasMore() && played++ < limits.seedsPerWorker ? (returned.pop() ?? next++) : null;
        worker.send(seed as never, () => {});
      });
      worker.on('exit', (code, signal) => {
        process.off('exit', kill);
        if (code !== 0 && !stopped.aborted)
          failure ??= `A worker of the simulation ended with ${signal ?? `code ${code}`}.`;
        resolve(hasRoom);
      });
      worker.send(task, () => {});
    });
  // Workers that find PostgreSQL full give up. If that leaves seeds, half as many workers take them.
  for (let size = Math.min(workers, count); hasMore(); size = Math.ceil(size / 2)) {
    const keepWorking = async (): Promise<void> => {
      while (hasMore() && (await runWorker(size === 1)));
    };
    await Promise.all(Array.from({ length: size }, keepWorking));
  }
  return failure;
}
