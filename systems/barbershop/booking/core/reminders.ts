import type { ShopSettings } from '../../contracts/shop.ts';
import { limits } from '../limits.ts';
import { dayMs, hourMs } from './periods.ts';

type Cutoff = Pick<ShopSettings, 'cutoff_hours'>;

/** A reminder comes whole days ahead, so at the visit's time of day, and well before the cut-off. */
export function preferredReminderAtMs(startsAtMs: number, { cutoff_hours: hours = 0 }: Cutoff): number {
  const daysAhead = Math.ceil((hours * hourMs + limits.reminderBeforeCutoffMs) / dayMs);
  return startsAtMs - daysAhead * dayMs;
}

/** If the preferred time has passed, a reminder comes a day ahead. After that the confirmation suffices. */
export function reminderDueAtMs(startsAtMs: number, cutoff: Cutoff, nowMs: number): number | undefined {
  const candidates = [preferredReminderAtMs(startsAtMs, cutoff), startsAtMs - limits.reminderMs];
  return candidates.find((atMs) => atMs > nowMs);
}
