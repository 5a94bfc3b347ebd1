import { useState } from 'react';
import { DialogButton } from '../actions.tsx';
import { navigate } from '../address.ts';
import { Form, FormField, type FormValues, SubmitButton } from '../form.tsx';
import { Link } from '../link.tsx';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop.tsx';
import { dayText, moneyText, servicesText, whenText } from '../shop-format.ts';
import { newRequestId } from './request-id.ts';

export interface MailedNotice {
  readonly text: string;
  /** Frees the held time. */
  readonly release?: () => Promise<unknown>;
}

interface CheckoutProps {
  readonly choice: { readonly service_ids: number[]; readonly employee_id: number | undefined };
  /** Tells a guest what to do with the mail that they get. */
  readonly mailed: (notice: MailedNotice) => void;
}

/** Staff who try the booking page do so as guests. */
const hasAccount = (): boolean => sessionStore.value?.userType === 'customer';

const personIn = ({ phone, for_name }: FormValues) => ({ phone, for_name: for_name?.trim() || undefined });

const guestIn = (fields: FormValues) => ({
  name: fields['guest.name'] ?? '',
  email: fields['guest.email'] ?? '',
});

export const AccountNeeded = () => (
  <p className="banner">
    To book online, <Link to="/signin">sign in</Link> or <Link to="/signup">create an account</Link>.
  </p>
);

export function Checkout({ choice, time, mailed }: CheckoutProps & { readonly time: string }) {
  const shop = useShop();
  const [requestId] = useState(newRequestId);
  if (!hasAccount() && shop.mail === 'off') return <AccountNeeded />;

  const services = shop.services.filter(({ id }) => choice.service_ids.includes(id));
  const barber = shop.barbers.find(({ id }) => id === choice.employee_id);
  const prices =
    services.length > 0
      ? [services.reduce((sum, { price }) => sum + price, 0)]
      : (barber ? [barber] : shop.barbers).map(({ hours }) => hours.price);
  const priceRange = [...new Set([Math.min(...prices), Math.max(...prices)])];

  async function book(fields: FormValues): Promise<void> {
    const wanted = {
      ...choice,
      starts_at: time,
      ...personIn(fields),
      note: fields.note,
      request_id: requestId,
    };
    if (hasAccount()) return navigate(`/visit/${(await bookingApi.reserve(wanted)).id}`);

    const guest = guestIn(fields);
    const visit = await anonymousBookingApi.reserve({ ...wanted, guest });
    const holding = `We are holding ${whenText(time)} with ${visit.barber} for you.`;
    const request = `To book it, open the link that we are sending to ${guest.email} within 30 minutes.`;
    mailed({
      text: `${holding} ${request}`,
      release: () => anonymousBookingApi.releaseHold({ ...wanted, guest }),
    });
  }

  return (
    <Form send={book}>
      <p>
        {servicesText({ services })} with {barber?.name ?? 'any barber'} ·{' '}
        <b>{priceRange.map((price) => moneyText(price)).join(' – ')}</b>, paid at the shop
      </p>
      <ContactFields />
      <FormField label="Note for your barber (optional)" name="note" required={false} />
      <SubmitButton>Book this time</SubmitButton>
    </Form>
  );
}

export function JoinWaitingList({ choice, date, mailed }: CheckoutProps & { readonly date: string }) {
  async function join(fields: FormValues): Promise<void> {
    const wanted = { ...choice, date, ...personIn(fields) };
    if (hasAccount()) {
      await bookingApi.joinWaitingList(wanted);
      return navigate('/appointments');
    }
    const guest = guestIn(fields);
    await anonymousBookingApi.joinWaitingList({ ...wanted, guest });
    mailed({ text: `To join the waiting list, open the link that we are sending to ${guest.email}.` });
  }

  return (
    <DialogButton
      label="Join the waiting list"
      title={`Waiting list for ${dayText(date)}`}
      className="main"
    >
      {() => (
        <Form send={join}>
          <p>If a time becomes free, we offer it by mail to one person after another.</p>
          <ContactFields />
          <SubmitButton>Put me on the list</SubmitButton>
        </Form>
      )}
    </DialogButton>
  );
}

function ContactFields() {
  return (
    <>
      {!hasAccount() && (
        <FormField
          label="Your name"
          name="guest.name"
          autoComplete="name"
          hint="If you book for your child, give their name."
        />
      )}
      {!hasAccount() && <FormField label="Email" name="guest.email" type="email" autoComplete="email" />}
      {hasAccount() && (
        <FormField
          label="For another person (optional)"
          name="for_name"
          required={false}
          hint="Their name, if you book for your child, for example."
        />
      )}
      <FormField label="Phone (optional)" name="phone" type="tel" autoComplete="tel" required={false} />
    </>
  );
}
