import { useCallback } from 'react';
import { ActionButton } from '../controls/actions.tsx';
import { ErrorMessage, Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { currentLanguage, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useStore } from '../foundation/store.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { unsentEmail } from '../session/account.ts';
import { authenApi, bookingApi } from '../session/clients.ts';
import { withFreshSession } from '../session/fresh-session.tsx';

export function EmailAddress({ userId }: { readonly userId: number }) {
  const { value, reload } = useAsyncValue(authenApi.email);
  const lastUnsent = useStore(unsentEmail);
  const unsent = lastUnsent?.userId === userId ? lastUnsent : undefined;

  async function send({ email = '' }: FormValues): Promise<void> {
    await withFreshSession(() => authenApi.setEmail({ email, language: currentLanguage() }));
    unsentEmail.set(undefined);
    reload();
  }

  return (
    <section>
      <h2>{t('Email')}</h2>
      <p role="status">
        {value?.verified
          ? t('Your address is {email}.', { email: value.verified })
          : t('You get no mails until you confirm an address.')}{' '}
        {value?.pending && t('Open the link that we sent to {email}.', { email: value.pending })}
      </p>
      {unsent && (
        <ErrorMessage>
          {t('Your account is ready, but we could not send the link to confirm your address.')}{' '}
          {unsent.problem}
        </ErrorMessage>
      )}
      <Form send={send}>
        <FormField
          label={t('Email address')}
          name="email"
          type="email"
          autoComplete="email"
          defaultValue={unsent?.email}
        />
        <SubmitButton>{t('Send confirmation link')}</SubmitButton>
      </Form>
    </section>
  );
}

/** Reminds a customer who has just signed up, until they have opened the link. */
export function UnopenedLinkNotice() {
  const { value } = useAsyncValue(authenApi.email, limits.appointmentsRefreshMs);
  if (!value?.pending || value.verified) return null;
  return (
    <p className="page-notice" role="status">
      {t('Open the link that we sent to {email}.', { email: value.pending })}
    </p>
  );
}

export function BookingMails({ id }: { readonly id: number }) {
  const { value, reload } = useAsyncValue(useCallback(() => bookingApi.barberMails({ id }), [id]));
  if (value === undefined) return null;
  return (
    <section>
      <h2>{t('Mails about your bookings')}</h2>
      <p role="status">
        {value.is_on ? t('You are told when another person books, moves or cancels.') : t('They are off.')}
      </p>
      <ActionButton run={() => bookingApi.setBarberMails({ id, is_on: !value.is_on }).then(reload)}>
        {value.is_on ? t('Turn them off') : t('Turn them on')}
      </ActionButton>
    </section>
  );
}
