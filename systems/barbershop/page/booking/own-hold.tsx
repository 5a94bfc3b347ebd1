import { useCallback } from 'react';
import { ActionButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { whenText } from '../shop/shop-format.ts';
import type { HoldProps } from './confirm-by-code.tsx';
import { goToStep } from './steps.ts';

/** Leads a guest who has gone back to their code. Their time is missing from the free ones meanwhile. */
export function OwnHoldNotice({ visit, request, booker }: HoldProps) {
  const { value } = useAsyncValue(
    useCallback(() => anonymousBookingApi.holdStatus({ request }), [request]),
    limits.appointmentsRefreshMs,
  );
  if (value?.status !== 'held') return null;

  return (
    <div className="banner heading own-hold" role="status">
      <p>
        <b>{t('We are holding {when} for you.', { when: whenText(visit.starts_at) })}</b>{' '}
        {t('Booking another time releases it.')}
      </p>
      <div className="buttons">
        <button type="button" className="main" onClick={() => goToStep('done')}>
          {t('Enter the code')}
        </button>
        <ActionButton run={booker.release}>{t('Release it')}</ActionButton>
      </div>
    </div>
  );
}
