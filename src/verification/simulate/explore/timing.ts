import { type FaultPoint, isPlatformTable } from '../points.ts';
import { limits } from './limits.ts';
import type { VisitedFaultPoint } from './observation.ts';

/** A read's statement, without its values and its result. */
const statementOf = ({ tables, detail = '' }: FaultPoint): string =>
  `${tables} ${detail.replace(/ -- .*|\n\d+ rows?$/s, '').replace(/\d+/g, '')}`;

/** Tracks the writes that the application makes on its own timers, without being called. */
export class TimerDrivenWriteTracker {
  /** The tables and hosts that the application writes to without being called. */
  readonly periodic = new Set<string>();
  readonly #polls = new Set<string>();
  #quietMs: number = limits.quietMs;
  #carefulQuietMs: number = limits.carefulQuietMs;

  /** How long nothing must have been written for a trial to end. */
  quietMs(isCareful: boolean): number {
    return isCareful ? this.#carefulQuietMs : this.#quietMs;
  }

  /** Learns the periodic work from the fault points that the system passed while idle. */
  noteIdle(points: readonly VisitedFaultPoint[]): void {
    for (const { kind, visit, tables } of points) {
      if (kind === 'read' || visit === 1) continue;
      for (const table of tables) if (!isPlatformTable(table)) this.periodic.add(table);
    }

    const reads = points.filter(({ kind }) => kind === 'read');
    for (const [statement, { length }] of Map.groupBy(reads, statementOf)) {
      this.#polls.add(statement);
      // Wait at least one polling period, because a poller such as an outbox relay may act on what a call
      // wrote. The factor 2 accounts for the two instances that poll.
      const periodMs = Math.min(limits.idleMs, (2 * limits.idleMs) / length);
      this.#carefulQuietMs = Math.max(this.#carefulQuietMs, periodMs);
    }
  }

  /** Learns that the system went on writing after it had seemed idle for this long. */
  noteDeferred(delayMs: number): void {
    this.#quietMs = Math.max(this.#quietMs, Math.min(2 * delayMs, this.#carefulQuietMs));
  }

  /** Whether a fault point belongs to the application's periodic work, as opposed to the calls under test. */
  readonly isNoise = (point: FaultPoint): boolean => {
    if (point.kind === 'read' && this.#polls.size > 0 && this.#polls.has(statementOf(point))) return true;
    const own = point.tables.filter((table) => !isPlatformTable(table));
    return own.length > 0 && own.every((table) => this.periodic.has(table));
  };
}
