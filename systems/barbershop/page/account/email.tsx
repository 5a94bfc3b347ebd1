import { Form, FormField, SubmitButton } from '../form.tsx';
import { authenApi } from '../session/clients.ts';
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
