import { FormField } from '../form.tsx';
import { useShopState } from '../shop.tsx';

/** No field has a `maxLength`, which would cut a name silently. The server says what is too long. */
export function AccountFields({ email }: { readonly email?: string | undefined }) {
  const shop = useShopState().value;
  return (
    <>
      <div className="pair">
        <FormField label="First name" name="first_name" autoComplete="given-name" />
        <FormField label="Last name" name="last_name" autoComplete="family-name" />
      </div>
      <FormField label="Username" name="username" autoComplete="username" autoCapitalize="none" />
      <FormField
        label="Password"
        name="password"
        type="password"
        autoComplete="new-password"
        hint={shop?.mode === 'managed' ? 'At least 8 characters.' : undefined}
      />
      {shop !== undefined && shop.mail !== 'off' && (
        <FormField
          label="Email (optional)"
          name="email"
          type="email"
          autoComplete="email"
          required={false}
          defaultValue={email}
          hint="We mail you a link to confirm it. It lets you back in if you are locked out."
        />
      )}
    </>
  );
}
