import { DateTime } from 'luxon';
import { sourceLanguage, translatable } from '../../languages/source.ts';
import { currentLanguage, t } from '../foundation/language.ts';
import { clockFormat, dayText } from '../shop/shop-format.ts';
import type { Message } from './wire.ts';

/** The sender of the shop's notices about appointments. */
export const noticeSenderId = 0;

const labels: Readonly<Record<string, string>> = {
  requested: translatable('Request received'),
  confirmed: translatable('Confirmed'),
  declined: translatable('Declined'),
  expired: translatable('Not confirmed in time'),
  cancelled: translatable('Cancelled'),
  moved: translatable('Moved'),
  reminder: translatable('Reminder'),
};

/** A notice is stored once for both members, as English text, and is translated for each reader. */
export function messageTextOf({ user_id: senderId, text }: Pick<Message, 'user_id' | 'text'>): string {
  if (senderId !== noticeSenderId || currentLanguage() === sourceLanguage) return text;

  const [, news = '', time = '', zone = ''] = /^Appointment (\w+): (.+) \((.+)\)\.$/.exec(text) ?? [];
  const label = labels[news];
  if (label === undefined) return text;

  // The time is local already. Converting it would apply the browser's rules for that zone.
  const clock = DateTime.fromSQL(time, { zone: 'UTC' }).toLocaleString(clockFormat);
  return `${t(label)}: ${dayText(time.slice(0, 10))}, ${clock} (${zone})`;
}
