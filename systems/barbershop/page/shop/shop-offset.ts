import { zoneOffsetMs } from '../../contracts/hours.ts';
import { shopClock, shopSettings } from './shop.tsx';

const minuteMs = 60_000;

/**
 * How far the shop's clocks are ahead of UTC at an instant. The server's table decides, because a browser's
 * rules for a zone can be years old. They serve only for an instant that the table does not reach.
 */
export function shopOffsetMs(atMs: number): number {
  if (Number.isNaN(atMs)) return 0;

  const { offsets = [], until = '' } = shopClock() ?? {};
  const listed = offsets.findLast(({ from }) => Date.parse(from) <= atMs);
  if (listed !== undefined && atMs < Date.parse(until)) return listed.minutes * minuteMs;

  const zone = shopSettings()?.time_zone;
  return zone === undefined ? -new Date(atMs).getTimezoneOffset() * minuteMs : zoneOffsetMs(zone, atMs);
}

/** Such as GMT, GMT-7 or GMT+10:30. */
export function shopOffsetName(atMs: number): string {
  const offsetMs = shopOffsetMs(atMs);
  if (offsetMs === 0) return 'GMT';

  const clock = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `GMT${offsetMs < 0 ? '-' : '+'}${clock.replace(/^0|:00$/g, '')}`;
}
