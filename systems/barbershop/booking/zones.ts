import { IANAZone } from 'luxon';
import type { ZoneOffsets } from '../contracts/wall-time.ts';
import { dayMs, minuteMs } from './core/periods.ts';

/** Asking for an offset is slow, so it asks once for each day on which the clocks do not change. */
export function ianaZone(name: string): ZoneOffsets {
  const zone = IANAZone.create(name);
  const offsetByDay = new Map<number, number>();
  const offsetOfDay = (day: number): number => {
    if (!offsetByDay.has(day)) offsetByDay.set(day, zone.offset(day * dayMs));
    return offsetByDay.get(day) ?? 0;
  };

  return {
    offsetMsAt(atMs) {
      const day = Math.floor(atMs / dayMs);
      const isSteady = offsetOfDay(day) === offsetOfDay(day + 1);
      return Math.round((isSteady ? offsetOfDay(day) : zone.offset(atMs)) * minuteMs);
    },
  };
}
