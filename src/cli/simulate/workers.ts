import { fork } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import {
  type Exploration,
  failingFindingsOf,
  forkConfined,
  isConnectionMessage,
  mergeExplorations,
  type SeedResultTally,
  simulateLimits,
  unsimulatedReply,
} from '../../verification/simulate/index.ts';
import { limits } from '../limits.ts';
import { ExplorationProgress } from './exploration-progress.ts';
import {
  type ExplorationNews,
  type ExploreScenarioInstruction,
  type SimulationWorkerInstruction,
  type SimulationWorkerReadiness,
  type SimulationWorkerReport,
  type SimulationWorkerTask,
  stopExplorationMessage,
} from './wire.ts';

export interface SimulationSeedPlan
  extends Pick<ExploreScenarioInstruction, 'explore' | 'replay' | 'only'> {
  /** The first seed, which exploration uses too. */
  readonly first: number;
  /** The defaults of these depend on the system, and on the machine. */
  readonly count: number | undefined;
  readonly workers: number | undefined;
  readonly budgetMs: number;
}

interface PoolOptions {
  readonly task: SimulationWorkerTask;
  readonly schedule: SimulationSeedPlan;
  /** Collects the result of the exploration and of each seed that passes. */
  readonly tally: SeedResultTally;
  readonly stopped: AbortSignal;
  /** Whether `onNews` prints to a terminal. */
  readonly isTerminal: boolean;
  /** Called when a worker has started the system. */
  onReady(readiness: SimulationWorkerReadiness): void;
  onProgress(seedCount: number): void;
  onNews(line: string): void;
}

const unsimulatedOperationsOf = (exploration: Exploration | undefined): string[] =>
  (exploration?.unreached ?? [])
    .filter(({ refusal }) => refusal === unsimulatedReply.reason)
    .map(({ operation }) => operation);

/**
 * Explores a scenario, and then runs its random seeds. One worker process starts first, and others join it
 * when there is enough work for them.
 */
export class SimulationWorkerPool {
  readonly #options: PoolOptions;
  readonly #startMs = Date.now();
  /**
   * The instructions to send before the next seed. A worker that gets no PostgreSQL connection puts its
   * instruction back.
   */
  readonly #waiting: (ExploreScenarioInstruction | number)[] = [];
  /** The result of each shard of the exploration. */
  readonly #explorations: (Exploration | undefined)[] = [];
  /** The orders to explore that are running. Each promise resolves when its order has ended. */
  readonly #exploring = new Map<SimulationWorkerInstruction, PromiseWithResolvers<void>>();
  readonly #workers: Promise<void>[] = [];
  readonly #progress: ExplorationProgress;
  #isPlanned = false;
  #seedCount = 0;
  #seedWorkerCount = 1;
  #nextSeed: number;
  #failure: string | undefined;

  constructor(options: PoolOptions) {
    this.#options = options;
    this.#progress = new ExplorationProgress(options.onNews, options);
    this.#nextSeed = options.schedule.first;
    // Each worker listens to it.
    setMaxListeners(0, options.stopped);
  }

  /** Resolves to the text of the first failure of a seed or a worker, if there is one. */
  async run(): Promise<string | undefined> {
    if (this.#options.task.hasPrograms) this.#progress.beginStart();
    this.#growTo(1);
    for (const worker of this.#workers) await worker;

    // A worker that gets no PostgreSQL connection gives up. If all have, one more does the rest alone.
    await this.#keepWorking(true);
    this.#progress.end();
    return this.#failure;
  }

  #growTo(size: number): void {
    while (this.#workers.length < size) this.#workers.push(this.#keepWorking(false));
  }

  async #keepWorking(isAlone: boolean): Promise<void> {
    while (this.#hasWork() && (await this.#runWorker(isAlone)));
  }

  /** Divides the work, once the first worker has started the system. */
  #plan({ usualSeeds, shardsMax, memoryBytes }: SimulationWorkerReadiness): void {
    const {
      first: seed,
      count = usualSeeds,
      workers,
      explore,
      replay,
      only,
      budgetMs,
    } = this.#options.schedule;
    const fitInMemory = Math.floor(process.availableMemory() / (limits.workerMemoryGrowth * memoryBytes));
    const workersMax = workers ?? Math.max(1, Math.min(availableParallelism(), fitInMemory));
    const seedsPerWorkerMin = workers === undefined ? limits.seedsPerWorkerMin : 1;
    this.#isPlanned = true;
    this.#seedCount = count;
    this.#seedWorkerCount = Math.min(workersMax, Math.floor(count / seedsPerWorkerMin));

    const isDivisible = explore !== false && (replay ?? only) === undefined;
    const shardCount = isDivisible ? Math.min(workersMax, shardsMax) : 1;
    const endMs = this.#startMs + simulateLimits.explorationShare * budgetMs;
    for (let index = 0; index < shardCount; index++)
      this.#waiting.unshift({ seed, explore, replay, only, endMs, shard: { index, count: shardCount } });
    this.#growTo(shardCount);
  }

  #hasWork(): boolean {
    const { schedule, tally, stopped } = this.#options;
    if (this.#failure !== undefined || stopped.aborted) return false;
    if (!this.#isPlanned || this.#waiting.length > 0) return true;

    const hasTime = this.#nextSeed === schedule.first || Date.now() - this.#startMs < schedule.budgetMs;
    const hasSeeds = this.#nextSeed < schedule.first + this.#seedCount && hasTime;
    return hasSeeds && failingFindingsOf(tally.exploration).length === 0;
  }

  async #nextOrder(): Promise<SimulationWorkerInstruction> {
    while (this.#exploring.size > 0 && this.#waiting.length === 0)
      await Promise.race([...this.#exploring.values()].map(({ promise }) => promise));
    if (!this.#hasWork()) return null;

    const order = this.#waiting.pop() ?? this.#nextSeed++;
    if (isExploreOrder(order)) this.#exploring.set(order, Promise.withResolvers());
    else this.#growTo(this.#seedWorkerCount);
    return order;
  }

  #noteExploration({ shard }: ExploreScenarioInstruction, exploration: Exploration): void {
    this.#explorations[shard.index] = exploration;
    this.#options.tally.exploration = this.#explorations
      .filter((each) => each !== undefined)
      .reduce(mergeExplorations);
  }

  #noteNews(order: SimulationWorkerInstruction, news: ExplorationNews): void {
    if (news.type === 'finding') this.#progress.noteFinding(news.line, news.rank);
    else if (isExploreOrder(order)) this.#progress.note(order.shard.index, news.activity, news.trials);
  }

  #finish(order: SimulationWorkerInstruction): void {
    if (isExploreOrder(order)) this.#progress.endShard(order.shard.index);
    this.#exploring.get(order)?.resolve();
    this.#exploring.delete(order);
  }

  /** Resolves to false if PostgreSQL had no connection for the worker. */
  #runWorker(isAlone: boolean): Promise<boolean> {
    const { task, tally, stopped, onProgress } = this.#options;
    const start = task.hasPrograms ? forkConfined : fork;
    // The simulator knows stack frames by their paths, so it runs the sources.
    const env = { ...process.env, HOLDFAST_BUILD: 'off' };
    const worker = start(new URL('./main.ts', import.meta.url), { cwd: task.folder, env });
    const send = (message: unknown): void => void worker.send(message as never, () => {});
    const stop = (): void => send(stopExplorationMessage);
    // Workers are killed on exit, because after a second Ctrl-C one may still be in an endless loop of the
    // user's code.
    const kill = (): void => void worker.kill('SIGKILL');
    process.once('exit', kill);
    let order: SimulationWorkerInstruction = null;
    let orderCount = 0;
    let hasRoom = true;

    worker.on('message', async (report: SimulationWorkerReport | ExplorationNews) => {
      if (isConnectionMessage(report)) return;
      if (report.type === 'finding' || report.type === 'activity') return this.#noteNews(order, report);
      if (report.type === 'ready' && report.warning !== undefined) tally.notes.add(report.warning);
      if (report.type === 'ready' && !this.#isPlanned) {
        this.#options.onReady(report);
        this.#plan(report);
      }
      if (report.type === 'explored' && report.exploration && isExploreOrder(order))
        this.#noteExploration(order, report.exploration);
      if (report.type === 'passed') {
        tally.add(report.result);
        onProgress(this.#seedCount);
      }
      const isInterruptedStart = stopped.aborted && orderCount === 0;
      if (report.type === 'failed' && !isInterruptedStart) {
        hasRoom = isAlone || !report.isServerFull;
        if (hasRoom) this.#failure ??= report.text;
        else if (order !== null) this.#waiting.push(order);
      }
      this.#finish(order);

      // A worker is replaced periodically, because a package may leak memory on every run.
      order = hasRoom && orderCount++ < limits.seedsPerWorker ? await this.#nextOrder() : null;
      send(order);
    });

    send({ ...task, unsimulated: unsimulatedOperationsOf(tally.exploration) });
    stopped.addEventListener('abort', stop);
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
