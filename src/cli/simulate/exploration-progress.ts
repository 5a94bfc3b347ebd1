import { limits } from '../limits.ts';

const terminalPace = { growth: 2, periodsBetweenLinesMax: 24 };
/** A log gets a line within nine minutes, because some CI services end a job after ten silent ones. */
const logPace = { growth: 6, periodsBetweenLinesMax: 108 };

/**
 * Prints one line for all workers at growing intervals, so that a long run does not bury its findings. The
 * command keeps that time, because a worker is silent while it loads a large program or confirms a finding.
 */
export class ExplorationProgress {
  readonly #print: (line: string) => void;
  readonly #isTerminal: boolean;
  /** What each running shard is doing. */
  readonly #activityByShard = new Map<number, string>();
  readonly #trialsByShard = new Map<number, number>();
  #worstRank = Number.POSITIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  constructor(print: (line: string) => void, { isTerminal }: { readonly isTerminal: boolean }) {
    this.#print = print;
    this.#isTerminal = isTerminal;
  }

  /** Reports the first start of a program, until `end` is called. */
  beginStart(): void {
    const startMs = Date.now();
    const elapsedS = (): number => Math.round((Date.now() - startMs) / 1_000);
    this.#repeat(() => `Preparing the database and starting the program, ${elapsedS()} s so far.`);
  }

  note(shardIndex: number, activity: string, trials: number): void {
    if (this.#activityByShard.size === 0) this.#repeat(() => this.#describe());
    this.#activityByShard.set(shardIndex, activity);
    this.#trialsByShard.set(shardIndex, trials);
  }

  /** A log is read together with the report, so it gets only a finding that is worse than all before it. */
  noteFinding(line: string, rank: number): void {
    if (this.#isTerminal || rank < this.#worstRank) this.#print(line);
    this.#worstRank = Math.min(rank, this.#worstRank);
  }

  endShard(shardIndex: number): void {
    this.#activityByShard.delete(shardIndex);
    if (this.#activityByShard.size === 0) this.end();
  }

  end(): void {
    clearInterval(this.#timer);
  }

  #repeat(describe: () => string): void {
    this.end();

    const { growth, periodsBetweenLinesMax } = this.#isTerminal ? terminalPace : logPace;
    let periodCount = 0;
    let nextCount = 1;
    this.#timer = setInterval(() => {
      periodCount += 1;
      if (periodCount < nextCount) return;

      nextCount = Math.min(nextCount * growth, nextCount + periodsBetweenLinesMax);
      this.#print(describe());
    }, limits.explorationProgressMs).unref();
  }

  #describe(): string {
    const activities = [...new Set(this.#activityByShard.values())].join('; ');
    const trials = [...this.#trialsByShard.values()].reduce((sum, count) => sum + count, 0);
    return `Exploring: ${activities}, ${trials.toLocaleString('en')} trials so far.`;
  }
}
