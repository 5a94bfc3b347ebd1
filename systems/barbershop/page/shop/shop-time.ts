// Calculations with local times, for staff. Guests' pages do without Luxon, which keeps them small.

import { HoldfastError } from 'holdfast/client';
import { DateTime } from 'luxon';
import { t } from '../foundation/language.ts';
import { shopSettings } from './shop.tsx';
import { dayText } from './shop-format.ts';

/** Reads a timestamp, a date or a local time in the shop's time zone. */
export const inShop = (text: string): DateTime =>
  DateTime.fromISO(text, { zone: shopSettings()?.time_zone ?? 'system' });

export const shopNow = (): DateTime => inShop(new Date().toISOString());
export const dateOf = (at: DateTime): string => at.toISODate() ?? '';

/** Turns the values of a date and a time field into a timestamp. */
export function instantOf(date: string, time: string): string {
  const at = inShop(`${date}T${time}`);
  if (at.toISO()?.slice(11, 16) === time) return at.toISO() ?? '';
  throw new HoldfastError(
    'invalid_argument',
    t('There is no {time} on {date}. Check the date and the time.', { time, date: dayText(date) }),
  );
}
