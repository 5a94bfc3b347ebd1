import { useState } from 'react';
import { BarberRatings } from '../barbers/board.tsx';
import { Checkbox, Form, FormField, SubmitButton } from '../controls/form.tsx';
import { Link, linkTo } from '../controls/link.tsx';
import { currentRoute } from '../foundation/address.ts';
import { richText, t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import { type SignUpFormValues, signIn, signUp } from '../session/account.ts';
import { anonymousAuthenApi } from '../session/clients.ts';
import { signOutReason } from '../session/session.ts';
import { useShopState } from '../shop/shop.tsx';
import { PageHeading } from '../shop/title.tsx';
import { AccountFields } from './account-fields.tsx';

/** The signed-out page: the sign-in form and the list of barbers. */
export function SignedOutPage() {
  const path = useStore(currentRoute);
  const Content = { '/signup': SignUp, '/forgot': ForgotPassword }[path] ?? SignIn;
  return (
    <div className="entrance panel">
      <Content />
      <BarberRatings />
    </div>
  );
}

export function SignIn({ reason = t('Sign in to your account.') }: { readonly reason?: string }) {
  const shop = useShopState().value;
  const why = useStore(signOutReason);
  return (
    <Form send={({ username = '', password = '', stay }) => signIn(username, password, stay !== undefined)}>
      <PageHeading>{t('Come in')}</PageHeading>
      <p className="lead">{why ?? reason}</p>
      {shop?.mode === 'managed' && !shop.has_owner && (
        <p className="banner">
          {t('This shop is not set up yet. If it is yours, open the link that its start printed.')}
        </p>
      )}
      <FormField
        label={t('Username or email')}
        name="username"
        autoComplete="username"
        autoCapitalize="none"
      />
      <FormField label={t('Password')} name="password" type="password" autoComplete="current-password" />
      <Checkbox name="stay" defaultChecked>
        {t('Stay signed in for 30 days')}
      </Checkbox>
      <SubmitButton>{t('Sign in')}</SubmitButton>
      <p>
        {richText('New here? <join>Sign up</join> or <book>see the free times</book>', {
          join: linkTo('/signup'),
          book: linkTo('/book'),
        })}
      </p>
      <Link to="/forgot">{t('Forgot your password?')}</Link>
    </Form>
  );
}

function SignUp() {
  const shop = useShopState().value;
  const isOpen = shop?.mode !== 'managed';
  const [isCustomer, setCustomer] = useState(true);
  return (
    <Form send={(fields) => signUp(fields as unknown as SignUpFormValues)}>
      <PageHeading>{t('Take a seat')}</PageHeading>
      <p className="lead">{t('An account takes less than a minute.')}</p>
      {isOpen && (
        <fieldset className="choice">
          <legend>{t('I am here')}</legend>
          <label>
            <input
              type="radio"
              name="user_type"
              value="customer"
              defaultChecked
              onChange={() => setCustomer(true)}
            />{' '}
            {t('for a haircut')}
          </label>
          <label>
            <input type="radio" name="user_type" value="employee" onChange={() => setCustomer(false)} />{' '}
            {t('to cut hair')}
          </label>
        </fieldset>
      )}
      <AccountFields needsEmail={isCustomer && shop?.settings.verified_email_required === true} />
      <SubmitButton>{t('Sign up')}</SubmitButton>
      <p>
        {t('Been here before?')} <Link to="/signin">{t('Sign in')}</Link>
      </p>
    </Form>
  );
}

function ForgotPassword() {
  const hasMail = useShopState().value?.mail !== 'off';
  return (
    <Form
      send={({ email = '' }) => anonymousAuthenApi.forgotPassword({ email })}
      savedText={t('If an account has confirmed this address, a link is on its way.')}
    >
      <PageHeading>{t('Forgot your password?')}</PageHeading>
      {hasMail && <FormField label={t('Email')} name="email" type="email" autoComplete="email" />}
      {hasMail && <SubmitButton>{t('Send me a link')}</SubmitButton>}
      <p>{t("The shop's owner can give you a link to choose a new one.")}</p>
      <Link to="/signin">{t('Back to sign in')}</Link>
    </Form>
  );
}
