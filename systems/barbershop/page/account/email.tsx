import { useCallback } from 'react';
import { ActionButton } from '../actions.tsx';
import { Form, FormField, SubmitButton } from '../form.tsx';
import { authenApi, bookingApi } from '../session/clients.ts';
import { useAsyncValue } from '../use-loaded.ts';

export function EmailAddress() {
  const { value, reload } = useAsyncValue(authenApi.email);
  return (
    <section>
      <h2>Email</h2>
      <p role="status">
        {value?.verified
          ? `Your address is ${value.verified}.`
          : 'You get no mails until you confirm an address.'}
        {value?.pending && ` Open the link that we sent to ${value.pending}.`}
      </p>
      <Form send={({ email = '' }) => authenApi.setEmail({ email }).then(reload)}>
        <FormField label="Email address" name="email" type="email" autoComplete="email" />
        <SubmitButton>Send confirmation link</SubmitButton>
      </Form>
    </section>
  );
}

export function BookingMails({ id }: { readonly id: number }) {
  const { value, reload } = useAsyncValue(useCallback(() => bookingApi.barberMails({ id }), [id]));
  if (value === undefined) return null;
  return (
    <section>
      <h2>Mails about your bookings</h2>
      <p role="status">
        {value.is_on ? 'You are told when another person books, moves or cancels.' : 'They are off.'}
      </p>
      <ActionButton run={() => bookingApi.setBarberMails({ id, is_on: !value.is_on }).then(reload)}>
        {value.is_on ? 'Turn them off' : 'Turn them on'}
      </ActionButton>
    </section>
  );
}
