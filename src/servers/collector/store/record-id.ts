import { limits } from '../limits.ts';

/**
 * The id of a log record or span within its slice. It encodes the time, the source and a mark (the level of
 * a record, 1 for a span that failed), so searches count, filter and order by ids alone, without reading the
 * rows. It has 53 bits, which a number holds exactly:
 *
 *     28 milliseconds since the slice's first possible time | 10 order within | 12 source | 3 mark
 */
export const telemetryRecordIdLayout = {
  /** The number of ids per millisecond. `id / perMs` is the time. */
  perMs: 2 ** 25,
  /**
   * The number of ids per sequence position within a millisecond. `id % perPlace` encodes the record's source
   * and its log level or span failure flag.
   */
  perPlace: 2 ** 15,
  marks: 8,
} as const;

const placesPerMs = telemetryRecordIdLayout.perMs / telemetryRecordIdLayout.perPlace;

/**
 * Returns the time that a telemetry file's record ids count from. It allows `aheadMs` for a clock that is set
 * back.
 */
export function telemetryRecordIdEpochMs(startMs: number): number {
  return startMs - limits.behindMs - limits.aheadMs;
}

export function timeOfRecordId(id: number, epochMs: number): number {
  return Math.floor(id / telemetryRecordIdLayout.perMs) + epochMs;
}

/** The lowest id that a time can have. */
export function lowestRecordIdAtTime(timeMs: number, epochMs: number): number {
  return Math.max(0, timeMs - epochMs) * telemetryRecordIdLayout.perMs;
}

/**
 * Assigns sequence positions to records sorted by time. When a millisecond is full, as with clocks that have
 * a resolution of seconds, the positions continue in the next one.
 */
export class RecordIdAllocator {
  readonly #latestBetween: (low: number, high: number) => number | null;
  #ms = -1;
  #place = 0;

  /** `latestBetween` returns the highest used id from `low` up to, but excluding, `high`. */
  constructor(latestBetween: (low: number, high: number) => number | null) {
    this.#latestBetween = latestBetween;
  }

  /**
   * `ms` counts from the telemetry file's epoch (`telemetryRecordIdEpochMs`), and must not decrease between
   * calls.
   */
  next(ms: number, origin: number): number {
    if (ms > this.#ms) this.#enter(ms);
    while (this.#place === placesPerMs) this.#enter(this.#ms + 1);
    const id =
      this.#ms * telemetryRecordIdLayout.perMs + this.#place * telemetryRecordIdLayout.perPlace + origin;
    this.#place += 1;
    return id;
  }

  #enter(ms: number): void {
    this.#ms = ms;
    const latest = this.#latestBetween(
      ms * telemetryRecordIdLayout.perMs,
      (ms + 1) * telemetryRecordIdLayout.perMs,
    );
    this.#place =
      latest === null ? 0 : (Math.floor(latest / telemetryRecordIdLayout.perPlace) % placesPerMs) + 1;
  }
}
