import { useState } from 'react';
import { Field, Form, SubmitButton } from '../form.tsx';
import { changePassword, signOut } from '../session/account.ts';
import type { Session } from '../session/session.ts';
import { Title } from '../title.tsx';
import { AccountDeletion } from './deletion.tsx';

const types = { customer: 'Customer', employee: 'Barber', admin: 'Admin' } as const;

export function Account({ session }: { readonly session: Session }) {
  return (
    <div className="sheet account">
      <Title>Account</Title>
      <p className="lead">
        {session.firstName} {session.lastName}, signed in as <strong>{session.username}</strong> ·{' '}
        {types[session.userType]}
      </p>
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
        <Field label="Current password" name="password" type="password" autoComplete="current-password" />
        <Field label="New password" name="new_password" type="password" autoComplete="new-password" />
        <SubmitButton>Change password</SubmitButton>
        <p role="status">{isChanged && 'Changed. Other devices have to sign in again.'}</p>
      </Form>
    </section>
  );
}
