import { currentLocale } from './language.ts';

/** Formats times in the page's language and the browser's time zone. */

const time = { hour: 'numeric', minute: '2-digit' } as const;
const day = { weekday: 'long', day: 'numeric', month: 'long' } as const;
const shortDay = { day: 'numeric', month: 'short' } as const;
const dayWithYear = { dateStyle: 'medium' } as const;

const isThisYear = (at: Date): boolean => at.getFullYear() === new Date().getFullYear();

export const formatTime = (at: Date): string => at.toLocaleString(currentLocale(), time);

export const isSameDay = (one: Date, other: Date): boolean => one.toDateString() === other.toDateString();

/** Formats a day as `today`, `yesterday` or `Monday, 3 March`. */
export function formatDay(at: Date): string {
  const relative = new Intl.RelativeTimeFormat(currentLocale(), { numeric: 'auto' });
  const now = new Date();
  const yesterday = new Date(now);
  yesterday.setDate(now.getDate() - 1);
  if (isSameDay(at, now)) return relative.format(0, 'day');
  if (isSameDay(at, yesterday)) return relative.format(-1, 'day');
  return at.toLocaleString(currentLocale(), isThisYear(at) ? day : dayWithYear);
}

/** Formats a time from today as the time of day, and any other as its day. */
export const formatTimeOrDay = (at: Date): string =>
  isSameDay(at, new Date())
    ? formatTime(at)
    : at.toLocaleString(currentLocale(), isThisYear(at) ? shortDay : dayWithYear);
