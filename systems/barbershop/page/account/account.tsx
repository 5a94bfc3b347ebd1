import { useState } from 'react';
import { translatable } from '../../languages/source.ts';
import { Form, FormField, SubmitButton } from '../controls/form.tsx';
import { richText, t } from '../foundation/language.ts';
import { changePassword, signOut } from '../session/account.ts';
import type { Session } from '../session/session.ts';
import { useShopState } from '../shop/shop.tsx';
import { PageHeading } from '../shop/title.tsx';
import { AccountDeletion } from './deletion.tsx';
import { BookingMails, EmailAddress } from './email.tsx';

const types = {
  customer: translatable('Customer'),
  employee: translatable('Barber'),
  admin: translatable('Owner'),
} as const;

export function AccountPage({ session }: { readonly session: Session }) {
  const hasMail = (useShopState().value?.mail ?? 'off') !== 'off';
  return (
    <div className="sheet account">
      <PageHeading>{t('Account')}</PageHeading>
      <p className="lead">
        {richText('{name}, signed in as {username}', {
          name: `${session.firstName} ${session.lastName}`,
          username: <strong>{session.username}</strong>,
        })}{' '}
        · {t(types[session.userType])}
      </p>
      {hasMail && <EmailAddress userId={session.userId} />}
      {hasMail && session.userType !== 'customer' && <BookingMails id={session.userId} />}
      <Password />
      <section>
        <h2>{t('Sign out')}</h2>
        <p>{t('On this and on all other devices.')}</p>
        <button type="button" onClick={signOut}>
          {t('Sign out')}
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
      <h2>{t('Password')}</h2>
      <Form send={change}>
        <FormField
          label={t('Current password')}
          name="password"
          type="password"
          autoComplete="current-password"
        />
        <FormField
          label={t('New password')}
          name="new_password"
          type="password"
          autoComplete="new-password"
        />
        <SubmitButton>{t('Change password')}</SubmitButton>
        <p role="status">{isChanged && t('Changed. Other devices have to sign in again.')}</p>
      </Form>
    </section>
  );
}
