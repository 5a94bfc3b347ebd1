import { FixedOffsetZone, IANAZone } from 'luxon';
import { dayMs, minuteMs } from '../core/periods.ts';

export const offsetText = (offsetMs: number): string =>
  FixedOffsetZone.instance(offsetMs / minuteMs).formatOffset(0, 'short');

const exactOffsetMs = (zone: string, atMs: number): number => IANAZone.create(zone).offset(atMs) * minuteMs;

/** Converts many times between zones and UTC. Asking for an offset is slow, so it asks once for each day. */
export class ZoneClock {
  readonly #offsetsByDay = new Map<string, number[]>();

  /** The instants at which the zone's clocks show this time: none or two when the clocks change. */
  instantsOf(zone: string, wallMs: number): number[] {
    return this.#offsetsAround(zone, wallMs)
      .map((offsetMs) => wallMs - offsetMs)
      .filter((atMs) => atMs + this.#offsetMs(zone, atMs) === wallMs);
  }

  /** Such as `2027-03-28 09:30`, which spreadsheets read. Seconds and the offset follow where they matter. */
  format(zone: string, atMs: number): string {
    const offsetMs = this.#offsetMs(zone, atMs);
    const wallMs = atMs + offsetMs;
    const text = new Date(wallMs)
      .toISOString()
      .replace('T', ' ')
      .replace(/((:00)?\.000)?Z$/, '');
    return this.instantsOf(zone, wallMs).length > 1 ? text + offsetText(offsetMs) : text;
  }

  #offsetMs(zone: string, atMs: number): number {
    const [before = 0, after] = this.#offsetsAround(zone, atMs);
    return after === undefined ? before : exactOffsetMs(zone, atMs);
  }

  #offsetsAround(zone: string, atMs: number): number[] {
    const day = Math.floor(atMs / dayMs);
    const key = `${zone} ${day}`;
    const offsets = this.#offsetsByDay.get(key) ?? [
      ...new Set([day - 1, day + 2].map((each) => exactOffsetMs(zone, each * dayMs))),
    ];
    this.#offsetsByDay.set(key, offsets);
    return offsets;
  }
}
