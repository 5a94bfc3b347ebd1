import { type Composition, MailOutbox } from '../../mail/outbox.ts';
import { mailDeliveryOf } from '../../mail/settings.ts';
import type { BookingContext, BookingHandlers } from '../context.ts';
import type { AppointmentMail, BarberMail, MailedVisit } from '../jobs.ts';
import { fetchRoster } from '../shop/catalog.ts';
import { composeSeriesMail } from './series.ts';
import { composeBarberMail, wantsMails } from './to-barbers.ts';
import { composeAppointmentMail, composeWaitingMail } from './to-customers.ts';

/** It is stored with a mail that has failed. */
type MailRequest =
  | { readonly type: 'appointment'; readonly payload: AppointmentMail }
  | { readonly type: 'barber'; readonly payload: BarberMail }
  | { readonly type: 'waiting'; readonly payload: { readonly id: number } };

export const outboxOf = (context: BookingContext): MailOutbox<MailRequest> =>
  new MailOutbox('booking_failed_mails', context, (request, jobId) => compose(request, jobId, context));

async function compose(
  { type, payload }: MailRequest,
  jobId: string,
  context: BookingContext,
): Promise<Composition> {
  const roster = await fetchRoster(context);
  if (mailDeliveryOf(context.config, roster.is_demo) === 'off') return 'late';
  if (type === 'waiting') return composeWaitingMail(payload.id, context);

  const composeOne = (visit?: MailedVisit): Promise<Composition> =>
    type === 'barber'
      ? composeBarberMail(jobId, { ...payload, ...visit }, roster, context)
      : composeAppointmentMail(jobId, { ...payload, ...visit }, roster, context);
  const { kind, series } = payload;
  return series === undefined ? composeOne() : composeSeriesMail({ kind, series }, composeOne, context);
}

export const mailHandlers = {
  async undeliveredMails(_, context) {
    return (await outboxOf(context).undelivered()).map((mail) => {
      const { type }: MailRequest = JSON.parse(mail.request);
      return type === 'barber' || mail.person_id === null ? mail : { ...mail, customer_id: mail.person_id };
    });
  },
  resendMail: ({ id }, context) => outboxOf(context).resend(id),
  dismissMail: ({ id }, context) => outboxOf(context).dismiss(id),

  barberMails: async ({ id }, { database }) => ({ is_on: await wantsMails(database, id) }),
  async setBarberMails({ id, is_on: isOn }, { database }) {
    if (isOn) await database.deleteFrom('muted_barbers').where('employee_id', '=', id).execute();
    else
      await database
        .insertInto('muted_barbers')
        .values({ employee_id: id })
        .onConflict((conflict) => conflict.doNothing())
        .execute();
  },
} satisfies Partial<BookingHandlers>;
