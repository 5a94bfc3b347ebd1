import type { Roster } from '../../contracts/access.ts';
import { Refusal } from '../../contracts/refusals.ts';
import { type Catalog, newOrder } from '../core/orders.ts';
import { periodOfDates } from '../dates.ts';
import { readCatalog } from '../store/catalog.ts';
import type { BookingDatabaseReader } from '../store/database.ts';
import type { Entry } from '../store/waiting.ts';
import { freeDays } from './availability.ts';

/** Returns the ids of the waiting entries whose day is closed, so that no time can become free for them. */
export async function idsOnClosedDays(
  from: BookingDatabaseReader,
  entries: readonly Entry[],
  roster: Roster,
): Promise<Set<number>> {
  const ids = new Set<number>();
  if (entries.length === 0) return ids;

  const catalog = await readCatalog(from, roster);
  const byWish = Map.groupBy(entries, ({ date, choice }) => `${date} ${choice}`);
  for (const [first, ...alike] of byWish.values()) {
    if (first === undefined || !(await isDayClosed(from, catalog, first))) continue;
    for (const { id } of [first, ...alike]) ids.add(id);
  }
  return ids;
}

async function isDayClosed(from: BookingDatabaseReader, catalog: Catalog, entry: Entry): Promise<boolean> {
  // A day whose times have passed, or are too soon to book, is not closed.
  const settings = { ...catalog.settings, notice_minutes: 0, horizon_days: null };
  const eveMs = periodOfDates(settings.time_zone, entry.date).startsAtMs - 1;

  const order = newOrder({ ...catalog, settings }, JSON.parse(entry.choice));
  if (order instanceof Refusal) return true;

  const [day] = await freeDays(from, order, entry.date, 1, eveMs);
  return day?.is_full === false && day.times.length === 0;
}
