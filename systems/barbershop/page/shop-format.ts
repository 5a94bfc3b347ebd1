import { HoldfastError } from 'holdfast/client';
import { DateTime } from 'luxon';
import type { Visit } from '../contracts/visits.ts';
import { translatable } from '../languages/source.ts';
import { currentLocale, t } from './language.ts';
import { shopSettings } from './shop.tsx';

/** Reads a timestamp, a date or a local time. Appointments are always shown in the shop's time zone. */
export const inShop = (text: string): DateTime =>
  DateTime.fromISO(text, { zone: shopSettings()?.time_zone ?? 'system' });

export const shopNow = (): DateTime => inShop(new Date().toISOString());
export const dateOf = (at: DateTime): string => at.toISODate() ?? '';
export const shopToday = (): string => dateOf(shopNow());
export const plusDays = (date: string, days: number): string => dateOf(inShop(date).plus({ days }));

/** A time that occurs twice when summer time ends is shown with its offset. */
export function clockText(text: string): string {
  const at = inShop(text);
  const isAmbiguous = at.getPossibleOffsets().length > 1;
  return at.toLocaleString({ ...DateTime.TIME_SIMPLE, ...(isAmbiguous && { timeZoneName: 'short' }) });
}

export function dayText(text: string, length: 'long' | 'short' = 'long'): string {
  const at = inShop(text);
  return at.toLocaleString({
    weekday: length,
    day: 'numeric',
    month: length,
    ...(at.year !== shopNow().year && { year: 'numeric' }),
  });
}

export const whenText = (text: string): string => `${dayText(text)}, ${clockText(text)}`;

export const spanText = ({ starts_at, ends_at }: Pick<Visit, 'starts_at' | 'ends_at'>): string =>
  `${clockText(starts_at)} – ${clockText(ends_at)}`;

export const moneyText = (amount: number, currency = shopSettings()?.currency ?? 'EUR'): string =>
  amount.toLocaleString(currentLocale(), {
    style: 'currency',
    currency,
    trailingZeroDisplay: 'stripIfInteger',
  });

export const servicesText = ({ services }: Pick<Visit, 'services'>): string =>
  services.map(({ name }) => name).join(' + ') || t('Appointment');

const standInNames = [
  translatable('Deleted customer'),
  translatable('A customer'),
  translatable('Appointment'),
  translatable('Price changes'),
];

/** Translates the words that the API has in place of a missing name. A real name stays as it is. */
export function nameText(name: string): string {
  const formerId = /^Former barber (\d+)$/.exec(name)?.[1];
  if (formerId !== undefined) return t('Former barber {0}', { 0: formerId });
  return standInNames.includes(name) ? t(name) : name;
}

export const numberText = (value: number, maximumFractionDigits = 2): string =>
  value.toLocaleString(currentLocale(), { maximumFractionDigits });

export const ratingText = (rating: string): string =>
  Number(rating).toLocaleString(currentLocale(), { minimumFractionDigits: 1 });

/** Turns the values of a date and a time field into a timestamp. */
export function instantOf(date: string, time: string): string {
  const at = inShop(`${date}T${time}`);
  if (at.toISO()?.slice(11, 16) === time) return at.toISO() ?? '';
  throw new HoldfastError(
    'invalid_argument',
    t('There is no {time} on {date}. Check the date and the time.', { time, date: dayText(date) }),
  );
}
