import { IANAZone } from 'luxon';
import type { OffsetTable } from '../contracts/shop.ts';
import type { ZoneOffsets } from '../contracts/wall-time.ts';
import { dayMs, minuteMs } from './core/periods.ts';
import { limits } from './limits.ts';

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

/** No zone changes its clocks twice within this time. */
const steadyMsMin = 6 * dayMs;

/** A table takes over a thousand slow questions, and a shop has one zone. */
let latest: { readonly key: string; readonly table: OffsetTable } | undefined;

/** A zone's offsets in the years around the present. */
export function offsetTableOf(name: string, nowMs: number): OffsetTable {
  const year = new Date(nowMs).getUTCFullYear();
  const key = `${name} ${year}`;
  if (latest?.key !== key) {
    const fromMs = Date.UTC(year - limits.offsetTableYears);
    const untilMs = Date.UTC(year + 1 + limits.offsetTableYears);
    latest = { key, table: offsetsBetween(IANAZone.create(name), fromMs, untilMs) };
  }
  return latest.table;
}

function offsetsBetween(zone: IANAZone, fromMs: number, untilMs: number): OffsetTable {
  let minutes = zone.offset(fromMs);
  const offsets = [{ from: new Date(fromMs).toISOString(), minutes }];

  for (let atMs = fromMs; atMs < untilMs; atMs += steadyMsMin) {
    const next = zone.offset(atMs + steadyMsMin);
    if (next === minutes) continue;

    minutes = next;
    offsets.push({ from: new Date(changeBetween(zone, atMs, atMs + steadyMsMin)).toISOString(), minutes });
  }
  return { offsets, until: new Date(untilMs).toISOString() };
}

/** Finds the first minute with the later offset, by bisection. */
function changeBetween(zone: IANAZone, earlierMs: number, laterMs: number): number {
  if (laterMs - earlierMs <= minuteMs) return laterMs;

  const middleMs = Math.floor((earlierMs + laterMs) / 2 / minuteMs) * minuteMs;
  return zone.offset(middleMs) === zone.offset(earlierMs)
    ? changeBetween(zone, middleMs, laterMs)
    : changeBetween(zone, earlierMs, middleMs);
}
