import type { Roster } from '../../contracts/access.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import { readTranslations } from '../../languages/files.ts';
import { refusalError } from '../../responses.ts';
import { requireCountry } from '../phones.ts';
import { fillMissingCurrency } from '../store/appointment-writes.ts';
import { readCatalog, storeSettings } from '../store/catalog.ts';
import type { BookingTransaction } from '../store/database.ts';
import { storeHours } from '../store/hours.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { rescheduleReminders } from './reminders.ts';

export async function saveSettings(
  tx: BookingTransaction,
  given: ShopSettings,
  roster: Roster,
  context: BookingContext,
): Promise<void> {
  const before = await readCatalog(tx, roster);
  if (given.country !== undefined) await requireCountry(given.country);
  if (given.language !== undefined && (await readTranslations(given.language)) === undefined)
    throw refusalError('unknown_language', given.language);

  const { isSetUp, ...kept } = before.settings;
  const ofNewShop = !isSetUp && roster.mode === 'managed' ? { books_locked: true } : {};
  await storeSettings(tx, { ...kept, ...ofNewShop, ...given });

  // An unchanged cut-off counts too, because releases before 0.7.0 scheduled reminders without regard to it.
  if (given.cutoff_hours || kept.cutoff_hours) await rescheduleReminders(tx, context.host.clock);

  // Hours in the shop's time zone follow it.
  for (const { id, hours } of before.barbers) {
    if (hours.time_zone === before.settings.time_zone)
      await storeHours(tx, id, { ...hours, time_zone: given.time_zone }, nowMsOf(context));
  }
  // Bookings from before the set-up get its first currency, and then keep that like any other.
  const firstCurrency = isSetUp ? before.settings.currency : given.currency;
  if (!isSetUp || firstCurrency !== given.currency) await fillMissingCurrency(tx, firstCurrency);
}
