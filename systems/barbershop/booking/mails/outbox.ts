import { type Composition, MailOutbox } from '../../mail/outbox.ts';
import { mailDeliveryOf } from '../../mail/settings.ts';
import { mailedVisitOf } from '../actions/changes.ts';
import type { BookingContext } from '../actions/context.ts';
import { fetchRoster } from '../actions/roster.ts';
import type { AppointmentMail, BarberMail, DeletionMail, MailedVisit, WaitEndedMail } from '../jobs.ts';
import { findAppointment } from '../store/appointments.ts';
import { composeDeletionMail } from './deletion.ts';
import { composeSeriesMail } from './series.ts';
import { composeBarberMail } from './to-barbers.ts';
import { composeAppointmentMail } from './to-customers.ts';
import { composeDayClosedMail, composeWaitEndedMail, composeWaitingMail } from './waiting-list.ts';

/** It is stored with a mail that has failed. */
export type MailRequest =
  | { readonly type: 'appointment'; readonly payload: AppointmentMail }
  | { readonly type: 'barber'; readonly payload: BarberMail }
  | { readonly type: 'deletion'; readonly payload: DeletionMail }
  | { readonly type: 'waiting'; readonly payload: { readonly id: number } }
  | { readonly type: 'day-closed'; readonly payload: { readonly id: number } }
  | { readonly type: 'wait-ended'; readonly payload: WaitEndedMail };

export const outboxOf = (context: BookingContext): MailOutbox<MailRequest> =>
  new MailOutbox('booking_failed_mails', context, (request, jobId) => compose(request, jobId, context));

async function compose(request: MailRequest, jobId: string, context: BookingContext): Promise<Composition> {
  const roster = await fetchRoster(context);
  if (mailDeliveryOf(context.config, roster.is_demo) === 'off') return 'late';

  const { type, payload } = await withCurrentTimes(request, context);
  if (type === 'deletion') return composeDeletionMail(jobId, payload, context);
  if (type === 'waiting') return composeWaitingMail(payload.id, context);
  if (type === 'day-closed') return composeDayClosedMail(jobId, payload.id, roster, context);
  if (type === 'wait-ended') return composeWaitEndedMail(jobId, payload, context);

  const composeOne = (visit?: MailedVisit): Promise<Composition> =>
    type === 'barber'
      ? composeBarberMail(jobId, { ...payload, ...visit }, roster, context)
      : composeAppointmentMail(jobId, { ...payload, ...visit }, roster, context);
  const { kind, series } = payload;
  return series === undefined ? composeOne() : composeSeriesMail({ kind, series }, composeOne, context);
}

/** A change without a mail leaves a customer's waiting mail in force, which then gives the new times. */
async function withCurrentTimes(request: MailRequest, { database }: BookingContext): Promise<MailRequest> {
  if (request.type !== 'appointment') return request;

  async function current<Visit extends MailedVisit>(visit: Visit): Promise<Visit> {
    const stored = await findAppointment(database, visit.id);
    return stored?.revision === visit.revision ? { ...visit, ...mailedVisitOf(stored) } : visit;
  }

  const { payload } = request;
  const series = payload.series && (await Promise.all(payload.series.map(current)));
  return { type: 'appointment', payload: { ...(await current(payload)), series } };
}
