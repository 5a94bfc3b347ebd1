import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { currentLocale, t } from '../foundation/language.ts';
import { shopSettings } from './shop.tsx';
import { shopOffsetMs, shopOffsetName } from './shop-offset.ts';

const dayMs = 86_400_000;
const hourMs = 3_600_000;

/** Creating a formatter is slow, and a calendar formats hundreds of times. */
const formatters = new Map<string, Intl.DateTimeFormat>();

/** Formats a date, or a timestamp. Appointments are always shown in the shop's time zone. */
export function formatInShop(
  text: string,
  options: Intl.DateTimeFormatOptions,
  locale = currentLocale(),
): string {
  const key = JSON.stringify([locale, options]);
  const formatter = formatters.get(key) ?? new Intl.DateTimeFormat(locale, { ...options, timeZone: 'UTC' });
  formatters.set(key, formatter);

  const atMs = Date.parse(text);
  if (Number.isNaN(atMs)) return text;
  return formatter.format(text.includes('T') ? atMs + shopOffsetMs(atMs) : atMs);
}

export function shopDateOf(text: string): string {
  const parts = [{ year: 'numeric' }, { month: '2-digit' }, { day: '2-digit' }] as const;
  return parts.map((part) => formatInShop(text, part, 'en')).join('-');
}

export const shopHourOf = (text: string): number =>
  Number(formatInShop(text, { hour: 'numeric', hourCycle: 'h23' }, 'en'));

const shifted = (text: string, ms: number): string => new Date(Date.parse(text) + ms).toJSON() ?? '';

export const shopToday = (): string => shopDateOf(new Date(Date.now()).toISOString());
export const plusDays = (date: string, days: number): string => shifted(date, days * dayMs).slice(0, 10);
export const plusHours = (text: string, hours: number): string => shifted(text, hours * hourMs);

export const clockFormat = { hour: 'numeric', minute: 'numeric' } as const;
const clockChangesInHours = [-2, -1, -0.5, 0.5, 1, 2];

/** A time that occurs twice when summer time ends is shown with its offset. */
export function clockText(text: string): string {
  const clock = formatInShop(text, clockFormat);
  const isAmbiguous = clockChangesInHours.some(
    (hours) => formatInShop(plusHours(text, hours), clockFormat) === clock,
  );
  return isAmbiguous ? `${clock} ${shopOffsetName(Date.parse(text))}` : clock;
}

export function dayText(text: string, length: 'long' | 'short' = 'long'): string {
  const isThisYear = shopDateOf(text).slice(0, 4) === shopToday().slice(0, 4);
  return formatInShop(text, {
    weekday: length,
    day: 'numeric',
    month: length,
    ...(!isThisYear && { year: 'numeric' }),
  });
}

/** Such as "Tomorrow, 14:00". */
export function shortWhenText(text: string): string {
  const nearDays = { [shopToday()]: t('Today'), [plusDays(shopToday(), 1)]: t('Tomorrow') };
  return `${nearDays[shopDateOf(text)] ?? dayText(text, 'short')}, ${clockText(text)}`;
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
