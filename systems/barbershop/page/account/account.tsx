import { useState } from 'react';
import { Form, FormField, SubmitButton } from '../form.tsx';
import { changePassword, signOut } from '../session/account.ts';
import type { Session } from '../session/session.ts';
import { useShopState } from '../shop.tsx';
import { PageHeading } from '../title.tsx';
import { AccountDeletion } from './deletion.tsx';
import { BookingMails, EmailAddress } from './email.tsx';

const types = { customer: 'Customer', employee: 'Barber', admin: 'Owner' } as const;

export function AccountPage({ session }: { readonly session: Session }) {
  const hasMail = (useShopState().value?.mail ?? 'off') !== 'off';
  return (
    <div className="sheet account">
      <PageHeading>Account</PageHeading>
      <p className="lead">
        {session.firstName} {session.lastName}, signed in as <strong>{session.username}</strong> ·{' '}
        {types[session.userType]}
      </p>
      {hasMail && <EmailAddress />}
      {hasMail && session.userType !== 'customer' && <BookingMails id={session.userId} />}
      <Password />
      <section>
        <h2>Sign out</h2>
        <p>On this and on all other devices.</p>
        <button type="button" onClick={signOut}>
          Sign out
        </button>
      </section>
      <AccountDeletion session={session} />
    </div>
  );
}

function Password() {
  const [isChanged, setChanged] = useState(false);
  const change = async ({ password = '', new_password: next = '' }): Promise<void> => {
    setChanged(false);
    await changePassword(password, next);
    setChanged(true);
  };
  return (
    <section>
      <h2>Password</h2>
      <Form send={change}>
        <FormField
          label="Current password"
          name="password"
          type="password"
          autoComplete="current-password"
        />
        <FormField label="New password" name="new_password" type="password" autoComplete="new-password" />
        <SubmitButton>Change password</SubmitButton>
        <p role="status">{isChanged && 'Changed. Other devices have to sign in again.'}</p>
      </Form>
    </section>
  );
}
