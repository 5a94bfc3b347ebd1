import { FormField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { useShopState } from '../shop/shop.tsx';

/** No field has a `maxLength`, which would cut a name silently. The server says what is too long. */
export function AccountFields({ email }: { readonly email?: string | undefined }) {
  const shop = useShopState().value;
  return (
    <>
      <div className="pair">
        <FormField label={t('First name')} name="first_name" autoComplete="given-name" />
        <FormField label={t('Last name')} name="last_name" autoComplete="family-name" />
      </div>
      <FormField label={t('Username')} name="username" autoComplete="username" autoCapitalize="none" />
      <FormField
        label={t('Password')}
        name="password"
        type="password"
        autoComplete="new-password"
        hint={shop?.mode === 'managed' ? t('At least 8 characters.') : undefined}
      />
      {shop !== undefined && shop.mail !== 'off' && (
        <FormField
          label={t('Email (optional)')}
          name="email"
          type="email"
          autoComplete="email"
          required={false}
          defaultValue={email}
          hint={t('We mail you a link to confirm it. It lets you back in if you are locked out.')}
        />
      )}
    </>
  );
}
