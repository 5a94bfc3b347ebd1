/** Formats times in the browser's locale and time zone. */

const time = new Intl.DateTimeFormat(undefined, { hour: 'numeric', minute: '2-digit' });
const day = new Intl.DateTimeFormat(undefined, { weekday: 'long', day: 'numeric', month: 'long' });
const shortDay = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short' });
const dayWithYear = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium' });
const relative = new Intl.RelativeTimeFormat(undefined, { numeric: 'auto' });

const isThisYear = (at: Date): boolean => at.getFullYear() === new Date().getFullYear();

export const formatTime = (at: Date): string => time.format(at);

export const isSameDay = (one: Date, other: Date): boolean => one.toDateString() === other.toDateString();

/** Formats a day as `today`, `yesterday` or `Monday, 3 March`. */
export function formatDay(at: Date): string {
  const now = new Date();
  const yesterday = new Date(now);
  yesterday.setDate(now.getDate() - 1);
  if (isSameDay(at, now)) return relative.format(0, 'day');
  if (isSameDay(at, yesterday)) return relative.format(-1, 'day');
  return (isThisYear(at) ? day : dayWithYear).format(at);
}

/** Formats a time from today as the time of day, and any other as its day. */
export const formatTimeOrDay = (at: Date): string =>
  isSameDay(at, new Date()) ? time.format(at) : (isThisYear(at) ? shortDay : dayWithYear).format(at);
