import { fork } from 'node:child_process';
import {
  failingFindingsOf,
  type SeedResultTally,
  simulateLimits,
} from '../../verification/simulate/index.ts';
import { limits } from '../limits.ts';
import {
  type ExploreScenarioInstruction,
  type SimulationWorkerInstruction,
  type SimulationWorkerReport,
  type SimulationWorkerTask,
  stopExplorationMessage,
} from './wire.ts';

export interface SimulationSeedPlan extends Pick<ExploreScenarioInstruction, 'explore' | 'replay'> {
  /** The first seed, which exploration uses too. */
  readonly first: number;
  readonly count: number;
  readonly workers: number;
  readonly budgetMs: number;
}

interface PoolOptions {
  readonly task: SimulationWorkerTask;
  readonly schedule: SimulationSeedPlan;
  /** Collects the result of the exploration and of each seed that passes. */
  readonly tally: SeedResultTally;
  readonly stopped: AbortSignal;
  onProgress(): void;
}

/**
 * Runs the systematic exploration of a scenario in one worker process, and then runs the random seeds in all
 * workers.
 */
export class SimulationWorkerPool {
  readonly #options: PoolOptions;
  readonly #startMs = Date.now();
  /**
   * The instructions to send before the next seed. A worker that gets no PostgreSQL connection puts its
   * instruction back.
   */
  readonly #waiting: (ExploreScenarioInstruction | number)[];
  /** Resolves when the exploration that is running has ended. */
  #exploring: PromiseWithResolvers<void> | undefined;
  #nextSeed: number;
  #failure: string | undefined;

  constructor(options: PoolOptions) {
    const { first: seed, explore, replay, budgetMs } = options.schedule;
    this.#options = options;
    this.#nextSeed = seed;
    this.#waiting = [
      { seed, explore, replay, endMs: this.#startMs + simulateLimits.explorationShare * budgetMs },
    ];
  }

  /** Resolves to the text of the first failure of a seed or a worker, if there is one. */
  async run(): Promise<string | undefined> {
    const { workers, count } = this.#options.schedule;
    // A worker that gets no PostgreSQL connection gives up. If work remains, it is retried with half as many
    // workers.
    for (let size = Math.min(workers, count || 1); this.#hasWork(); size = Math.ceil(size / 2)) {
      const keepWorking = async (): Promise<void> => {
        while (this.#hasWork() && (await this.#runWorker(size === 1)));
      };
      await Promise.all(Array.from({ length: size }, keepWorking));
    }
    return this.#failure;
  }

  #hasWork(): boolean {
    const { schedule, tally, stopped } = this.#options;
    const hasFailed = this.#failure !== undefined || failingFindingsOf(tally.exploration).length > 0;
    const hasTime = this.#nextSeed === schedule.first || Date.now() - this.#startMs < schedule.budgetMs;
    const hasSeeds = this.#nextSeed < schedule.first + schedule.count && hasTime;
    return !hasFailed && !stopped.aborted && (hasSeeds || this.#waiting.length > 0);
  }

  async #nextOrder(): Promise<SimulationWorkerInstruction> {
    while (this.#exploring !== undefined) await this.#exploring.promise;
    const order = this.#hasWork() ? (this.#waiting.pop() ?? this.#nextSeed++) : null;
    if (isExploreOrder(order)) this.#exploring = Promise.withResolvers();
    return order;
  }

  #finish(order: SimulationWorkerInstruction): void {
    if (!isExploreOrder(order)) return;
    this.#exploring?.resolve();
    this.#exploring = undefined;
  }

  /** Resolves to false if PostgreSQL had no connection for the worker. */
  #runWorker(isAlone: boolean): Promise<boolean> {
    const { task, tally, stopped, onProgress } = this.#options;
    const worker = fork(new URL('./main.ts', import.meta.url), { cwd: task.folder });
    const send = (message: unknown): void => void worker.send(message as never, () => {});
    const stop = (): void => send(stopExplorationMessage);
    // Workers are killed on exit, because after a second Ctrl-C one may still be in an endless loop of the
    // user's code.
    const kill = (): void => void worker.kill('SIGKILL');
    process.once('exit', kill);
    let order: SimulationWorkerInstruction = null;
    let orderCount = 0;
    let hasRoom = true;

    worker.on('message', async (report: SimulationWorkerReport) => {
      if (report.type === 'ready' && report.warning !== undefined) tally.notes.add(report.warning);
      if (report.type === 'explored') tally.exploration = report.exploration;
      if (report.type === 'passed') {
        tally.add(report.result);
        onProgress();
      }
      if (report.type === 'failed') {
        hasRoom = isAlone || !report.isServerFull;
        if (hasRoom) this.#failure ??= report.text;
        else if (order !== null) this.#waiting.push(order);
      }
      this.#finish(order);

      // A worker is replaced periodically, because a package may leak memory on every run.
      order = hasRoom && orderCount++ < limits.seedsPerWorker ? await this.#nextOrder() : null;
      if (isExploreOrder(order)) stopped.addEventListener('abort', stop);
      send(order);
    });

    send(task);
    return new Promise((resolve) => {
      worker.on('exit', (code, signal) => {
        process.off('exit', kill);
        stopped.removeEventListener('abort', stop);
        if (code !== 0 && !stopped.aborted)
          this.#failure ??= `A worker of the simulation ended with ${signal ?? `code ${code}`}.`;
        this.#finish(order);
        resolve(hasRoom);
      });
    });
  }
}

const isExploreOrder = (order: SimulationWorkerInstruction): order is ExploreScenarioInstruction =>
  typeof order === 'object' && order !== null;
