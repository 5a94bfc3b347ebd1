import type { ShopSettings } from '../../contracts/shop.ts';
import { limits } from '../limits.ts';
import { dayMs, hourMs } from './periods.ts';

/**
 * A reminder comes whole days ahead, so at the visit's time of day, and early enough to act before the
 * cut-off. If that time has passed it comes a day ahead, and after that the confirmation suffices.
 */
export function reminderDueAtMs(
  startsAtMs: number,
  { cutoff_hours: hours = 0 }: Pick<ShopSettings, 'cutoff_hours'>,
  nowMs: number,
): number | undefined {
  const daysAhead = Math.ceil((hours * hourMs + limits.reminderBeforeCutoffMs) / dayMs);
  const candidates = [startsAtMs - daysAhead * dayMs, startsAtMs - limits.reminderMs];
  return candidates.find((atMs) => atMs > nowMs);
}
