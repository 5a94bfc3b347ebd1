import { DialogButton } from '../controls/actions.tsx';
import { Form, type FormValues, SubmitButton } from '../controls/form.tsx';
import { navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { PrivacyLink } from '../shop/legal.tsx';
import { dayText } from '../shop/shop-format.ts';
import { type BookerProps, ContactFields, guestIn, hasAccount, personIn } from './booker.tsx';
import type { BookingChoice } from './wish.ts';

export function JoinWaitingList({
  choice,
  date,
  booker,
}: BookerProps & { readonly choice: BookingChoice; readonly date: string }) {
  async function join(fields: FormValues): Promise<void> {
    const wanted = { ...choice, date, ...personIn(fields) };
    if (hasAccount()) {
      await bookingApi.joinWaitingList(wanted);
      return navigate('/appointments');
    }
    const guest = guestIn(fields);
    await anonymousBookingApi.joinWaitingList({ ...wanted, guest });
    booker.finish({ kind: 'waiting', email: guest.email });
  }

  return (
    <DialogButton
      label={t('Join the waiting list')}
      title={t('Waiting list for {day}', { day: dayText(date) })}
      className="main"
    >
      {() => (
        <Form send={join}>
          <p>{t('If a time becomes free, we offer it by mail to one person after another.')}</p>
          <ContactFields draft={booker.draft} />
          <PrivacyLink />
          <SubmitButton>{t('Put me on the list')}</SubmitButton>
        </Form>
      )}
    </DialogButton>
  );
}
