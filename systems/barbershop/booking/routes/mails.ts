import type { BookingHandlers } from '../actions/context.ts';
import { type MailRequest, outboxOf } from '../mails/outbox.ts';
import { setWantsMails, wantsMails } from '../store/barbers.ts';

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
  setBarberMails: ({ id, is_on: isOn }, { tx }) => setWantsMails(tx, id, isOn),
} satisfies Partial<BookingHandlers>;
