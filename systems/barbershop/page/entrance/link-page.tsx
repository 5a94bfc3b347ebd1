import { type ReactNode, useCallback } from 'react';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { navigate } from '../foundation/address.ts';
import { richText, t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { asFieldProblems, beginSession, checkEmail, offerEmail } from '../session/account.ts';
import { anonymousAuthenApi } from '../session/clients.ts';
import { EndPage, unlessGone } from '../shop/end-page.tsx';
import { PageHeading } from '../shop/title.tsx';
import { AccountFields } from './account-fields.tsx';
import { ConfirmEmail } from './confirm-email.tsx';

/** Where every link of an account leads. Opening a mailed one changes nothing: it needs a button. */
export function LinkPage({ token }: { readonly token: string }) {
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(anonymousAuthenApi.readLink({ token })), [token]),
  );
  const link = loaded.value;
  const isDemoEntrance = location.search === '?now';
  if (link === null)
    return (
      <EndPage title={t('This link no longer works')}>
        {t('It has expired, was used already, or was not copied whole.')}{' '}
        {t('Sign in, or ask for a new one.')}
      </EndPage>
    );

  return (
    <div className="sheet narrow">
      {link === undefined && <LoadingPlaceholder loaded={loaded} />}
      {link?.kind === 'setup' && (
        <Join token={token} title={t('Set up your shop')} next="/shop">
          {t('First create your own account as the owner.')}
        </Join>
      )}
      {link?.kind === 'invitation' && (
        <Join token={token} email={link.email ?? undefined} title={t('Join the team')} next="/hours">
          {t('Create your account, and then set your working hours.')}
        </Join>
      )}
      {link?.kind === 'email' && <ConfirmEmail token={token} email={link.email ?? ''} />}
      {link?.kind === 'reset' && (
        <Form
          send={async ({ password = '' }) =>
            enter(await anonymousAuthenApi.resetPassword({ token, password }))
          }
        >
          <PageHeading>{t('Choose a new password')}</PageHeading>
          <p>{richText('Your username is {username}.', { username: <b>{link.username}</b> })}</p>
          <FormField
            label={t('New password')}
            name="password"
            type="password"
            autoComplete="new-password"
            hint={t('At least 8 characters.')}
          />
          <SubmitButton>{t('Save and sign in')}</SubmitButton>
        </Form>
      )}
      {link?.kind === 'sign-in' && isDemoEntrance && <DemoEntrance token={token} />}
      {link?.kind === 'sign-in' && !isDemoEntrance && (
        <Form send={async () => enter(await anonymousAuthenApi.signInByLink({ token }))}>
          <PageHeading>{t('Try the shop as its owner')}</PageHeading>
          <SubmitButton>{t('Sign in as the owner')}</SubmitButton>
        </Form>
      )}
    </div>
  );
}

/** The visitor has pressed a button of the front page already. */
function DemoEntrance({ token }: { readonly token: string }): ReactNode {
  const signIn = useCallback(async () => enter(await anonymousAuthenApi.signInByLink({ token })), [token]);
  return <LoadingPlaceholder loaded={useAsyncValue(signIn)} />;
}

async function enter(session: Parameters<typeof beginSession>[0], next = '/'): Promise<void> {
  await beginSession(session);
  navigate(next, { replace: true });
}

interface JoinProps {
  readonly token: string;
  readonly email?: string | undefined;
  readonly title: string;
  readonly next: string;
  readonly children: string;
}

function Join({ token, email, title, next, children }: JoinProps) {
  async function join({
    username = '',
    password = '',
    first_name = '',
    last_name = '',
    email: address,
  }: FormValues): Promise<void> {
    checkEmail(address);
    await enter(
      await anonymousAuthenApi
        .join({ token, username, password, first_name, last_name })
        .catch(asFieldProblems),
      next,
    );
    await offerEmail(address);
  }
  return (
    <Form send={join}>
      <PageHeading>{title}</PageHeading>
      <p className="lead">{children}</p>
      <AccountFields email={email} />
      <SubmitButton>{t('Create account')}</SubmitButton>
    </Form>
  );
}
