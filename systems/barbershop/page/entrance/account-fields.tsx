import { FormField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { useShopState } from '../shop/shop.tsx';

interface AccountFieldsProps {
  readonly email?: string | undefined;
  /** Whether the account cannot book without a confirmed address. */
  readonly needsEmail?: boolean;
}

/** No field has a `maxLength`, which would cut a name silently. The server says what is too long. */
export function AccountFields({ email, needsEmail = false }: AccountFieldsProps) {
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
          label={needsEmail ? t('Email') : t('Email (optional)')}
          name="email"
          type="email"
          autoComplete="email"
          required={needsEmail}
          defaultValue={email}
          hint={
            needsEmail
              ? t('We mail you a link, which you must open before you can book.')
              : t('We mail you a link. Open it to get our mails, and to get back in if you are locked out.')
          }
        />
      )}
    </>
  );
}
