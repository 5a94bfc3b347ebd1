import { HoldfastError } from 'holdfast/client';
import { useCallback, useEffect, useState } from 'react';
import { refusalIn } from '../../contracts/refusals.ts';
import type { BookingRequest, Visit } from '../../contracts/visits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { Checkbox, Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { richText, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { ShopContact } from '../shop/contact.tsx';
import { useShop } from '../shop/shop.tsx';
import { moneyText, servicesText, whenText } from '../shop/shop-format.ts';
import { StatusCard } from '../shop/status-card.tsx';
import type { BookerProps } from './booker.tsx';
import { DemoInboxHint } from './demo-inbox.tsx';
import { goToStep } from './steps.ts';

export interface HoldProps extends BookerProps {
  readonly visit: Visit;
  readonly request: BookingRequest;
}

/** Takes the mailed code, and watches for the hold to be confirmed by its link, or to expire. */
export function ConfirmByCode({ visit, request, booker }: HoldProps) {
  const [isGone, setGone] = useState(false);
  const { value, reload } = useAsyncValue(
    useCallback(() => anonymousBookingApi.holdStatus({ request }), [request]),
    isGone ? undefined : limits.holdRefreshMs,
  );
  useEffect(() => {
    if (value?.status === 'accepted') booker.finish({ kind: 'accepted', visit, request });
    if (value?.status === 'gone') setGone(true);
  }, [value, booker, visit, request]);

  const startAgain = (): Promise<void> =>
    booker.release().then(() => goToStep('details', { replace: true }));

  if (isGone)
    return (
      <StatusCard
        icon="clock"
        title={t('This time is no longer held')}
        lead={t('The hold has expired or was released, so nothing is booked. The time may still be free.')}
      >
        <ActionButton className="main" run={startAgain}>
          {t('Try again')}
        </ActionButton>
      </StatusCard>
    );

  const lead = richText('We are sending a code and a link to {email}. Use either within 30 minutes.', {
    email: <b>{request.guest?.email}</b>,
  });
  return (
    <StatusCard icon="mail" title={t('Check your mail')} lead={lead}>
      <p className="ticket what">
        <b>{whenText(visit.starts_at)}</b>{' '}
        <small>
          {t('{services} with {barber}', { services: servicesText(visit), barber: visit.barber })} ·{' '}
          {moneyText(visit.price, visit.currency)}
        </small>
      </p>
      <CodeForm request={request} booker={booker} failed={reload} />
      <MissingMailHint />
      <ActionButton className="plain" run={startAgain}>
        {t('Wrong address? Start again')}
      </ActionButton>
    </StatusCard>
  );
}

function CodeForm({ request, booker, failed }: Omit<HoldProps, 'visit'> & { readonly failed: () => void }) {
  const [lockout, setLockout] = useState<string>();
  if (lockout !== undefined)
    return (
      <p className="banner" role="alert">
        {lockout}
      </p>
    );

  async function confirm({ code = '', remembers }: FormValues): Promise<void> {
    try {
      const visit = await anonymousBookingApi.acceptByCode({
        request,
        code: code.replace(/\s/g, ''),
        remembers_device: remembers !== undefined,
      });
      booker.reloadRegular();
      booker.finish({ kind: 'booked', visit, request });
    } catch (error) {
      const refusal = error instanceof HoldfastError ? refusalIn(error.publicDetails) : undefined;
      if (refusal?.code === 'too_many_codes') setLockout(userFacingErrorMessageOf(error));
      failed();
      throw error;
    }
  }

  return (
    <Form send={confirm}>
      <FormField
        label={t('Six-digit code')}
        name="code"
        className="code"
        inputMode="numeric"
        autoComplete="one-time-code"
        placeholder="······"
      />
      <Checkbox name="remembers">{t('Remember me on this device')}</Checkbox>
      <SubmitButton>{t('Confirm booking')}</SubmitButton>
    </Form>
  );
}

export function MissingMailHint() {
  if (useShop().mail === 'folder') return <DemoInboxHint />;
  return (
    <small>
      {t('No mail? Look in your spam folder, or contact us:')} <ShopContact />
    </small>
  );
}
