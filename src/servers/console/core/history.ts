import { limits } from '../limits.ts';
import type { ConsoleTables, ConsoleTablesDelta, RecentConsoleHistory } from '../wire.ts';
import {
  applyConsoleTablesDelta,
  consoleTablesDeltaBetween,
  emptyConsoleTables,
  hasInstanceStateChanged,
  isEmptyConsoleTablesDelta,
} from './difference.ts';

/**
 * The recent history, stored as an initial state and deltas. Service metrics are kept at every poll, for
 * charts. Instance and call metrics are kept every few seconds, and at each change of an instance's state, so
 * that a replay shows every crash.
 */
export class ConsoleTablesHistory {
  #first: { readonly atMs: number; readonly tables: ConsoleTables } | undefined;
  #last: ConsoleTables = emptyConsoleTables;
  #wholeAtMs = Number.NEGATIVE_INFINITY;
  readonly #deltas: { readonly delta: ConsoleTablesDelta; readonly bytes: number }[] = [];
  #bytes = 0;

  add(atMs: number, tables: ConsoleTables): void {
    if (this.#first === undefined) {
      this.#first = { atMs, tables };
      this.#last = tables;
      return;
    }
    const isWhole =
      atMs - this.#wholeAtMs >= limits.historyStepMs || hasInstanceStateChanged(this.#last, tables);
    if (isWhole) this.#wholeAtMs = atMs;
    const kept = isWhole ? tables : { ...this.#last, services: tables.services, marks: tables.marks };
    const delta = consoleTablesDeltaBetween(this.#last, kept, atMs);
    this.#last = kept;
    if (isEmptyConsoleTablesDelta(delta)) return;
    const bytes = JSON.stringify(delta).length;
    this.#deltas.push({ delta, bytes });
    this.#bytes += bytes;
    this.#forget(atMs - limits.historyMs);
  }

  /** Returns undefined before the first poll. */
  past(): RecentConsoleHistory | undefined {
    return this.#first && { ...this.#first, deltas: this.#deltas.map(({ delta }) => delta) };
  }

  #forget(untilMs: number): void {
    for (;;) {
      const [oldest] = this.#deltas;
      if (oldest === undefined || this.#first === undefined) return;
      if (oldest.delta.atMs >= untilMs && this.#bytes <= limits.historyBytesMax) return;
      this.#deltas.shift();
      this.#bytes -= oldest.bytes;
      this.#first = {
        atMs: oldest.delta.atMs,
        tables: applyConsoleTablesDelta(this.#first.tables, oldest.delta),
      };
    }
  }
}
