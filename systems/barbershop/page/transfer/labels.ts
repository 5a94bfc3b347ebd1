import { problemMessages } from '../../contracts/files/problems.ts';
import type { ImportField, Problem, Question } from '../../contracts/transfer.ts';
import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { currentLocale, t } from '../foundation/language.ts';
import { inShop } from '../shop/shop-time.ts';
import { stateText } from '../shop/visit-summary.tsx';

export const problemText = ({ code, values }: Problem): string => t(problemMessages[code], values);

export const fieldLabels: Readonly<Record<ImportField, string>> = {
  name: translatable('Customer'),
  first_name: translatable('First name'),
  middle_name: translatable('Middle name'),
  last_name: translatable('Last name'),
  email: translatable('Email address'),
  phone: translatable('Phone'),
  customer_number: translatable('Customer number'),
  email_unconfirmed: translatable('Address is unconfirmed'),
  notes: translatable('Notes (only staff see them)'),
  customer_note: translatable('The customer’s own note (they see it)'),
  language: translatable('Language'),
  blocked: translatable('Blocked (yes or no)'),
  no_rating_mails: translatable('Wants no rating mails (yes or no)'),
  no_texts: translatable('Wants no text messages (yes or no)'),
  date: translatable('Date'),
  start: translatable('Start'),
  end: translatable('End'),
  minutes: translatable('Duration (min)'),
  time_zone: translatable('Time zone'),
  barber: translatable('Barber'),
  services: translatable('Services'),
  price: translatable('Price'),
  currency: translatable('Currency'),
  state: translatable('State'),
  cancelled: translatable('Cancelled (yes or no)'),
  no_show: translatable('No-show (yes or no)'),
  stars: translatable('Rating'),
  cancel_reason: translatable('Reason for cancelling (the customer sees it)'),
  service_prices: translatable('Price of each service'),
  cleanup_minutes: translatable('Clean-up (min)'),
};

export function questionText({ topic, text }: Question): string {
  return {
    sheet: t('Which sheet?'),
    encoding: t('Which spelling is right?'),
    date_order: t('Which day is {text}?', { text }),
    decimal_mark: t('How much is {text}?', { text }),
    time_zone: t('In which time zone is {text}?', { text }),
    afternoon: t('Could times such as {text} be in the afternoon?', { text }),
    barber: text === '' ? t('Rows without a barber') : t('Barber “{text}”', { text }),
    service: t('Service “{text}”', { text }),
    state: t('State “{text}”', { text }),
  }[topic];
}

export const stateLabel = (state: string): string => stateText({ state, held_until: null } as Visit);

const answerLabels: Readonly<Record<string, string>> = {
  former: translatable('A former barber'),
  written: translatable('No, they are as written'),
  afternoon: translatable('Yes, they are in the afternoon'),
  keep: translatable('None of ours: keep the name'),
  skip: translatable('Leave these rows out'),
};

export function optionText({ topic }: Question, { value, label }: Question['options'][number]): string {
  if (label === undefined) return answerLabels[value] ? t(answerLabels[value]) : stateLabel(value);
  if (topic === 'decimal_mark')
    return Number(label).toLocaleString(currentLocale(), { useGrouping: false });
  return topic === 'date_order' ? inShop(label).toLocaleString({ dateStyle: 'long' }) : label;
}
