import { limits } from '../limits.ts';
import { type LogFilter, logTest } from '../query/log-filter.ts';
import { type FoundLog, hex } from '../query/logs.ts';
import { type LogRecord, levels } from '../records.ts';

export type TailListener = (tail: number, records: readonly FoundLog[], left: number) => void;

/** The subscribers to incoming log records. */
export class Tails {
  readonly #tests = new Map<number, (record: LogRecord) => boolean>();
  readonly #listener: TailListener;

  constructor(listener: TailListener) {
    this.#listener = listener;
  }

  /** Sets a tail's filter, or removes the tail if the filter is undefined. */
  set(tail: number, filter: LogFilter | undefined): void {
    if (filter === undefined) this.#tests.delete(tail);
    else this.#tests.set(tail, logTest(filter));
  }

  /** Sends each tail the latest matching records, in time order. */
  offer(logs: readonly LogRecord[]): void {
    for (const [tail, fits] of this.#tests) {
      const fitting = logs.filter(fits).toSorted((a, b) => a.timeMs - b.timeMs);
      const shown = fitting.slice(-limits.tailBurstMax);
      if (shown.length > 0) this.#listener(tail, shown.map(asFound), fitting.length - shown.length);
    }
  }
}

function asFound({ source, timeMs, level, body, traceId, spanId, fields }: LogRecord): FoundLog {
  const { service, instance } = source;
  return {
    timeMs,
    level: levels[level] ?? 'unset',
    service,
    instance,
    body,
    traceId: hex(traceId),
    spanId: hex(spanId),
    fields: JSON.parse(fields),
  };
}
