import type { ImportField, Problem, Question } from '../../contracts/transfer.ts';
import type { Visit } from '../../contracts/visits.ts';
import { inShop } from '../shop-format.ts';
import { stateText } from '../visits/summary.tsx';

export const problemText = ({ message }: Problem): string => message;

export const fieldLabels: Readonly<Record<ImportField, string>> = {
  name: 'Customer',
  first_name: 'First name',
  middle_name: 'Middle name',
  last_name: 'Last name',
  email: 'Email address',
  phone: 'Phone',
  customer_number: 'Customer number',
  email_unconfirmed: 'Address is unconfirmed',
  notes: 'Notes',
  language: 'Language',
  blocked: 'Blocked',
  date: 'Date',
  start: 'Start',
  end: 'End',
  minutes: 'Duration (min)',
  time_zone: 'Time zone',
  barber: 'Barber',
  services: 'Services',
  price: 'Price',
  currency: 'Currency',
  state: 'State',
  stars: 'Rating',
  cancel_reason: 'Reason for cancelling',
  service_prices: 'Price of each service',
  cleanup_minutes: 'Clean-up (min)',
};

export function questionText({ topic, text }: Question): string {
  return {
    encoding: 'Which spelling is right?',
    date_order: `Which day is ${text}?`,
    decimal_mark: `How much is ${text}?`,
    time_zone: `In which time zone is ${text}?`,
    barber: text === '' ? 'Rows without a barber' : `Barber “${text}”`,
    service: `Service “${text}”`,
    state: `State “${text}”`,
  }[topic];
}

export const stateLabel = (state: string): string => stateText({ state, held_until: null } as Visit);

const answerLabels: Readonly<Record<string, string>> = {
  former: 'A former barber',
  keep: 'None of ours: keep the name',
  skip: 'Leave these rows out',
};

export function optionText({ topic }: Question, { value, label }: Question['options'][number]): string {
  if (label === undefined) return answerLabels[value] ?? stateLabel(value);
  if (topic === 'decimal_mark') return Number(label).toLocaleString(undefined, { useGrouping: false });
  return topic === 'date_order' ? inShop(label).toLocaleString({ dateStyle: 'long' }) : label;
}
