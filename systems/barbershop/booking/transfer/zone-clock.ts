import { FixedOffsetZone } from 'luxon';
import { instantsOf, type ZoneOffsets } from '../../contracts/wall-time.ts';
import { minuteMs } from '../core/periods.ts';
import { ianaZone } from '../zones.ts';

export const offsetText = (offsetMs: number): string =>
  FixedOffsetZone.instance(offsetMs / minuteMs).formatOffset(0, 'short');

/** Converts many times between zones and UTC, and keeps each zone's offsets meanwhile. */
export class ZoneClock {
  readonly #zones = new Map<string, ZoneOffsets>();

  /** The instants at which the zone's clocks show this time: none or two when the clocks change. */
  instantsOf(zone: string, wallMs: number): number[] {
    return instantsOf(wallMs, this.#named(zone), 'none');
  }

  /** Such as `2027-03-28 09:30`, which spreadsheets read. Seconds and the offset follow where they matter. */
  format(zone: string, atMs: number): string {
    const offsetMs = this.#named(zone).offsetMsAt(atMs);
    const wallMs = atMs + offsetMs;
    const text = new Date(wallMs)
      .toISOString()
      .replace('T', ' ')
      .replace(/((:00)?\.000)?Z$/, '');
    return this.instantsOf(zone, wallMs).length > 1 ? text + offsetText(offsetMs) : text;
  }

  #named(name: string): ZoneOffsets {
    const zone = this.#zones.get(name) ?? ianaZone(name);
    this.#zones.set(name, zone);
    return zone;
  }
}
