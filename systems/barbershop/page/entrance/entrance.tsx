import { currentRoute } from '../address.ts';
import { BarberRatings } from '../barbers/board.tsx';
import { Form, FormField, SubmitButton } from '../form.tsx';
import { Link } from '../link.tsx';
import { BarberPoleSpinner } from '../pole.tsx';
import { type SignUpFormValues, signIn, signUp } from '../session/account.ts';
import { signOutReason } from '../session/session.ts';
import { useStore } from '../store.ts';
import { PageHeading } from '../title.tsx';

/** The signed-out page: the sign-in form and the list of barbers. */
export function SignedOutPage() {
  const isNew = useStore(currentRoute) === '/signup';
  return (
    <div className="entrance">
      <main>
        <p className="brand">
          <BarberPoleSpinner /> Barbershop
        </p>
        {isNew ? <SignUp /> : <SignIn />}
      </main>
      <BarberPoleSpinner />
      <aside>
        <BarberRatings />
      </aside>
    </div>
  );
}

function SignIn() {
  const why = useStore(signOutReason);
  return (
    <Form send={({ username = '', password = '' }) => signIn(username, password)}>
      <PageHeading>Come in</PageHeading>
      <p className="lead">{why ?? 'Sign in to talk to your barber.'}</p>
      <FormField label="Username" name="username" autoComplete="username" autoCapitalize="none" />
      <FormField label="Password" name="password" type="password" autoComplete="current-password" />
      <SubmitButton>Sign in</SubmitButton>
      <p>
        New here? <Link to="/signup">Sign up</Link>
      </p>
    </Form>
  );
}

function SignUp() {
  return (
    <Form send={(fields) => signUp(fields as unknown as SignUpFormValues)}>
      <PageHeading>Take a seat</PageHeading>
      <p className="lead">An account takes less than a minute.</p>
      <fieldset className="choice">
        <legend>I am here</legend>
        <label>
          <input type="radio" name="user_type" value="customer" defaultChecked /> for a haircut
        </label>
        <label>
          <input type="radio" name="user_type" value="employee" /> to cut hair
        </label>
      </fieldset>
      <div className="pair">
        <FormField label="First name" name="first_name" autoComplete="given-name" maxLength={16} />
        <FormField label="Last name" name="last_name" autoComplete="family-name" maxLength={16} />
      </div>
      <FormField
        label="Username"
        name="username"
        autoComplete="username"
        autoCapitalize="none"
        maxLength={32}
      />
      <FormField
        label="Password"
        name="password"
        type="password"
        autoComplete="new-password"
        maxLength={128}
      />
      <SubmitButton>Sign up</SubmitButton>
      <p>
        Been here before? <Link to="/">Sign in</Link>
      </p>
    </Form>
  );
}
