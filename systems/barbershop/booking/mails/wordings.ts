import { DateTime } from 'luxon';
import type { MessageCatalog } from '../../languages/messages.ts';
import { translatable } from '../../languages/source.ts';
import type { AppointmentMailKind } from '../jobs.ts';

interface Wording {
  readonly subject: string;
  readonly opening: string;
  /** The label of the link. */
  readonly action: string;
  readonly method?: 'REQUEST' | 'CANCEL';
}

const manage = translatable('Reschedule or cancel');
const rebook = translatable('Book another time, or delete your details');

export const wordings: Readonly<Record<AppointmentMailKind, Wording>> = {
  hold: {
    subject: translatable('Please confirm your booking'),
    opening: translatable('This time is not booked until you confirm it.'),
    action: translatable('Confirm booking'),
  },
  offer: {
    subject: translatable('A time has become free'),
    opening: translatable('It is your turn on the waiting list. This time is free.'),
    action: translatable('Take or decline'),
  },
  requested: {
    subject: translatable('Request received'),
    opening: translatable('We will write again when your barber has answered.'),
    action: manage,
  },
  confirmed: {
    subject: translatable('Booked'),
    opening: translatable('Your appointment is confirmed.'),
    action: manage,
    method: 'REQUEST',
  },
  moved: {
    subject: translatable('Moved'),
    opening: translatable('Your appointment has changed. It is now:'),
    action: manage,
    method: 'REQUEST',
  },
  reminder: {
    subject: translatable('Reminder'),
    opening: translatable('We look forward to seeing you.'),
    action: manage,
  },
  cancelled: {
    subject: translatable('Cancelled'),
    opening: translatable('This appointment is cancelled.'),
    action: rebook,
    method: 'CANCEL',
  },
  declined: {
    subject: translatable('Not available'),
    opening: translatable('We are sorry that we cannot take this booking.'),
    action: rebook,
  },
  expired: {
    subject: translatable('Not confirmed'),
    opening: translatable('We are sorry that we did not confirm this booking in time.'),
    action: rebook,
  },
  completed: {
    subject: translatable('Thank you for your visit'),
    opening: translatable('How was it?'),
    action: translatable('Rate this visit'),
  },
};

export function dateText(date: DateTime, { t, locale }: MessageCatalog): string {
  const at = date.setLocale(locale);
  return t('{weekday} {day} {month} {year}', {
    weekday: at.toFormat('EEEE'),
    day: at.day,
    month: at.toFormat('MMMM'),
    year: at.year,
  });
}

export function whenText(atMs: number, zone: string, messages: MessageCatalog): string {
  const at = DateTime.fromMillis(atMs, { zone, locale: messages.locale });
  return `${dateText(at, messages)}, ${clockText(at, messages)}`;
}

/** A time that occurs twice when summer time ends has the name of its zone. */
export function clockText(at: DateTime, { clockLocale: locale }: MessageCatalog): string {
  if (locale === undefined) return at.toFormat('HH:mm');

  const isRepeated = at.getPossibleOffsets().length > 1;
  const format = { ...DateTime.TIME_SIMPLE, ...(isRepeated && { timeZoneName: 'short' as const }) };
  return at.toLocaleString(format, { locale });
}

/**
 * The locale of the customer's page holds for a mail in the same language. Without one, a country with a
 * 12-hour clock gets that, and undefined stands for 14:30.
 */
export function clockLocaleOf(
  pageLocale: string | null,
  messages: MessageCatalog,
  country: string | undefined,
): string | undefined {
  const { language } = new Intl.Locale(messages.locale);
  if (pageLocale !== null && languageOf(pageLocale) === language) return pageLocale;
  if (country === undefined) return undefined;

  // A formatter ignores a country that it does not know with this language, as in en-MX.
  const local = new Intl.Locale(language, { region: country }) as Intl.Locale & {
    getHourCycles(): string[];
  };
  return local.getHourCycles()[0] === 'h12' ? `${local}-u-hc-h12` : undefined;
}

function languageOf(locale: string): string | undefined {
  try {
    return new Intl.Locale(locale).language;
  } catch {
    return undefined;
  }
}
