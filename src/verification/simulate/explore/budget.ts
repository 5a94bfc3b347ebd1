import type { SimulatedCallSource } from '../calls/call.ts';
import { limits } from './limits.ts';
import type { ExplorationSessionProvider } from './sessions.ts';

type Spending = Pick<ExplorationSessionProvider, 'trials' | 'starts' | 'work'>;

/**
 * Bounds an exploration of generated calls. It counts trials and simulated events, not time, so that the
 * result does not depend on the machine. A fixed sequence of calls is always explored to its end.
 */
export class ExplorationBudget {
  /** The operations whose checks have used up their share of the exploration budget. */
  readonly exhausted = new Set<string>();
  readonly #spending: Spending;
  readonly #trialsMax: number;
  readonly #workMax: number;
  readonly #shareMax: number;
  readonly #shares = new Map<string, number>();

  constructor(
    spending: Spending,
    { operations, isScript }: Pick<SimulatedCallSource, 'operations' | 'isScript'>,
  ) {
    const count = isScript ? Infinity : operations.length;
    const writerCount = operations.filter(({ method }) => method !== 'GET').length;

    this.#spending = spending;
    this.#trialsMax = limits.trialsBase + limits.trialsPerOperation * count;
    this.#workMax = limits.workBase + limits.workPerOperation * count;
    this.#shareMax = this.#workMax / Math.max(1, writerCount);
  }

  get isSpent(): boolean {
    const { trials, starts, work } = this.#spending;
    return trials + limits.trialsPerStart * starts > this.#trialsMax || work > this.#workMax;
  }

  /**
   * Runs an operation's checks, unless they have used up their share of the budget. Without per-operation
   * shares, the first operations of a large system would leave no budget for later operations.
   */
  async spendOn(operation: string, checks: () => Promise<void>): Promise<void> {
    const spent = this.#shares.get(operation) ?? 0;
    if (spent > this.#shareMax) {
      this.exhausted.add(operation);
      return;
    }

    const before = this.#spending.work;
    await checks();
    this.#shares.set(operation, spent + this.#spending.work - before);
  }
}
