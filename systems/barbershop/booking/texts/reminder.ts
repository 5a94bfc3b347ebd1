import { DateTime } from 'luxon';
import type { CodedProblem } from '../../contracts/problems.ts';
import { staffProblem } from '../../contracts/staff-problems.ts';
import { loadMessages } from '../../languages/files.ts';
import { retryLaterError } from '../../mail/problems.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import { wantsTexts } from '../actions/opt-outs.ts';
import { TextJob } from '../jobs.ts';
import { limits } from '../limits.ts';
import { readerOf } from '../mails/to-customers.ts';
import { clockLocaleOf } from '../mails/wordings.ts';
import { findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import { findCustomer, phoneOf } from '../store/customers.ts';
import { phonesWithTextOptOut } from '../store/opt-outs.ts';
import { findPendingText, type TextRow, updatePendingText } from '../store/texts.ts';
import { isAmong, readMobileNumber } from './numbers.ts';
import { checkTextSetup, closeText, type OutgoingText, sendText, storedProblemOf } from './sending.ts';
import { reminderText } from './wording.ts';

/** The effect of a text's job. Each attempt decides anew. It rejects if the job is to run again. */
export async function deliverReminderText(id: number, context: BookingContext): Promise<void> {
  const { database } = context;
  const row = await findPendingText(database, id);
  if (row === undefined) return;

  const text = await composeReminderText(row, context);
  if ('details' in text) return closeText(id, text, context);

  const dueAtMs = endOfNightMs(text.settings.time_zone, nowMsOf(context));
  if (dueAtMs !== undefined) {
    await database.enqueue(TextJob, { id }, { dueAtMs, key: `${id}` });
    return;
  }

  const failure = await sendText(text, context);
  if (!failure?.isRetried) return closeText(id, failure?.problem, context);

  await updatePendingText(database, id, { problem_json: storedProblemOf(failure.problem) });
  throw retryLaterError(failure.problem);
}

/** Returns undefined during the day. */
function endOfNightMs(zone: string, nowMs: number): number | undefined {
  const now = DateTime.fromMillis(nowMs, { zone });
  if (now.hour >= limits.textsFromHour && now.hour < limits.nightFromHour) return undefined;

  const day = now.hour < limits.textsFromHour ? now : now.plus({ days: 1 });
  return day.set({ hour: limits.textsFromHour }).startOf('hour').toMillis();
}

/** Resolves to the text, or to the reason why there is none. */
async function composeReminderText(
  row: TextRow,
  context: BookingContext,
): Promise<OutgoingText | CodedProblem> {
  const { database, config, authen } = context;
  const settings = await readSettings(database);
  const obstacle = checkTextSetup(config, await authen.mode(), settings);
  if (obstacle !== undefined) return obstacle;

  const visit =
    row.appointment_id === null ? undefined : await findAppointment(database, row.appointment_id);
  const customer = visit && (await findCustomer(database, visit.customerId));
  if (row.starts_at_ms !== null && row.starts_at_ms <= nowMsOf(context))
    return row.problem_json === null ? staffProblem('text_too_late') : JSON.parse(row.problem_json);
  if (!customer || visit.state !== 'confirmed' || visit.startsAtMs !== row.starts_at_ms)
    return staffProblem('text_outdated');

  const number = await readMobileNumber(await phoneOf(database, customer), settings.country);
  if ('details' in number) return number;

  // One person can have several records, and a stranger can give their number.
  const isNumberOptedOut = await isAmong(number, await phonesWithTextOptOut(database), settings.country);
  if (isNumberOptedOut || !(await wantsTexts(database, customer.id))) return staffProblem('text_opted_out');

  const messages = await loadMessages((await readerOf(customer, context)).language, settings);
  messages.clockLocale = clockLocaleOf(customer.locale, messages, settings.country);
  const words = reminderText(visit.startsAtMs, settings, messages);
  return { row, number, words, settings, ageMs: Math.max(0, nowMsOf(context) - row.changed_at_ms) };
}
