import { currentRoute } from '../address.ts';
import { BarberRatings } from '../barbers/board.tsx';
import { Checkbox, Form, FormField, SubmitButton } from '../form.tsx';
import { Link } from '../link.tsx';
import { BarberPoleSpinner } from '../pole.tsx';
import { type SignUpFormValues, signIn, signUp } from '../session/account.ts';
import { anonymousAuthenApi } from '../session/clients.ts';
import { signOutReason } from '../session/session.ts';
import { Brand, useShopState } from '../shop.tsx';
import { useStore } from '../store.ts';
import { PageHeading } from '../title.tsx';
import { AccountFields } from './account-fields.tsx';

/** The signed-out page: the sign-in form and the list of barbers. */
export function SignedOutPage() {
  const path = useStore(currentRoute);
  const Content = { '/signup': SignUp, '/forgot': ForgotPassword }[path] ?? SignIn;
  return (
    <div className="entrance">
      <main>
        <Brand />
        <Content />
      </main>
      <BarberPoleSpinner />
      <aside>
        <BarberRatings />
      </aside>
    </div>
  );
}

export function SignIn({ reason = 'Sign in to your account.' }: { readonly reason?: string }) {
  const shop = useShopState().value;
  const why = useStore(signOutReason);
  return (
    <Form send={({ username = '', password = '', stay }) => signIn(username, password, stay !== undefined)}>
      <PageHeading>Come in</PageHeading>
      <p className="lead">{why ?? reason}</p>
      {shop?.mode === 'managed' && !shop.has_owner && (
        <p className="banner">
          This shop is not set up yet. If it is yours, open the link that its start printed.
        </p>
      )}
      <FormField label="Username or email" name="username" autoComplete="username" autoCapitalize="none" />
      <FormField label="Password" name="password" type="password" autoComplete="current-password" />
      <Checkbox name="stay" defaultChecked>
        Stay signed in for 30 days
      </Checkbox>
      <SubmitButton>Sign in</SubmitButton>
      <p>
        New here? <Link to="/signup">Sign up</Link> or <Link to="/book">see the free times</Link>
      </p>
      <Link to="/forgot">Forgot your password?</Link>
    </Form>
  );
}

function SignUp() {
  const isOpen = useShopState().value?.mode !== 'managed';
  return (
    <Form send={(fields) => signUp(fields as unknown as SignUpFormValues)}>
      <PageHeading>Take a seat</PageHeading>
      <p className="lead">An account takes less than a minute.</p>
      {isOpen && (
        <fieldset className="choice">
          <legend>I am here</legend>
          <label>
            <input type="radio" name="user_type" value="customer" defaultChecked /> for a haircut
          </label>
          <label>
            <input type="radio" name="user_type" value="employee" /> to cut hair
          </label>
        </fieldset>
      )}
      <AccountFields />
      <SubmitButton>Sign up</SubmitButton>
      <p>
        Been here before? <Link to="/signin">Sign in</Link>
      </p>
    </Form>
  );
}

function ForgotPassword() {
  const hasMail = useShopState().value?.mail !== 'off';
  return (
    <Form
      send={({ email = '' }) => anonymousAuthenApi.forgotPassword({ email })}
      savedText="If an account has confirmed this address, a link is on its way."
    >
      <PageHeading>Forgot your password?</PageHeading>
      {hasMail && <FormField label="Email" name="email" type="email" autoComplete="email" />}
      {hasMail && <SubmitButton>Send me a link</SubmitButton>}
      <p>The shop's owner can {hasMail && 'also '}give you a link to choose a new one.</p>
      <Link to="/signin">Back to sign in</Link>
    </Form>
  );
}
