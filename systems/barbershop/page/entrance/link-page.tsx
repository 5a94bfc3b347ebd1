import { useCallback } from 'react';
import { navigate } from '../address.ts';
import { Form, FormField, type FormValues, SubmitButton } from '../form.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { asFieldProblems, beginSession, offerEmail } from '../session/account.ts';
import { anonymousAuthenApi, authenApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useStore } from '../store.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { EndPage, unlessGone } from '../visits/end-page.tsx';
import { AccountFields } from './account-fields.tsx';
import { SignIn } from './entrance.tsx';

/** Where every link of an account leads. Opening it changes nothing: each use needs a button. */
export function LinkPage({ token }: { readonly token: string }) {
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(anonymousAuthenApi.readLink({ token })), [token]),
  );
  const link = loaded.value;
  if (link === null)
    return (
      <EndPage title="This link no longer works">
        It has expired, was used already, or was not copied whole. Sign in, or ask for a new one.
      </EndPage>
    );

  return (
    <div className="sheet narrow">
      {link === undefined && <LoadingPlaceholder what="your link" loaded={loaded} />}
      {link?.kind === 'setup' && (
        <Join token={token} title="Set up your shop" next="/shop">
          First create your own account as the owner.
        </Join>
      )}
      {link?.kind === 'invitation' && (
        <Join token={token} email={link.email ?? undefined} title="Join the team" next="/hours">
          Create your account, and then set your working hours.
        </Join>
      )}
      {link?.kind === 'email' && <ConfirmEmail token={token} email={link.email} />}
      {link?.kind === 'reset' && (
        <Form
          send={async ({ password = '' }) =>
            enter(await anonymousAuthenApi.resetPassword({ token, password }))
          }
        >
          <PageHeading>Choose a new password</PageHeading>
          <p>
            Your username is <b>{link.username}</b>.
          </p>
          <FormField
            label="New password"
            name="password"
            type="password"
            autoComplete="new-password"
            hint="At least 8 characters."
          />
          <SubmitButton>Save and sign in</SubmitButton>
        </Form>
      )}
      {link?.kind === 'sign-in' && (
        <Form send={async () => enter(await anonymousAuthenApi.signInByLink({ token }))}>
          <PageHeading>Try the shop as its owner</PageHeading>
          <SubmitButton>Sign in as the owner</SubmitButton>
        </Form>
      )}
    </div>
  );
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
      <SubmitButton>Create account</SubmitButton>
    </Form>
  );
}

function ConfirmEmail({ token, email }: { readonly token: string; readonly email: string | null }) {
  if (useStore(sessionStore) === undefined)
    return <SignIn reason="Sign in to confirm your email address." />;
  return (
    <Form send={() => authenApi.verifyEmail({ token }).then(() => navigate('/account', { replace: true }))}>
      <PageHeading>Confirm your email address</PageHeading>
      <p>{email} is added to your account, with any bookings that you made with it as a guest.</p>
      <SubmitButton>Confirm address</SubmitButton>
    </Form>
  );
}
