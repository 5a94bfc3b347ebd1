import { DateTime } from 'luxon';
import { sourceLanguage, translatable } from '../../languages/source.ts';
import { currentLanguage, t } from '../foundation/language.ts';
import { whenText } from '../shop/shop-format.ts';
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
  return label === undefined
    ? text
    : `${t(label)}: ${whenText(DateTime.fromSQL(time, { zone }).toISO() ?? '')}`;
}
