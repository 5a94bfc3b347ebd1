import { useCallback } from 'react';
import type { Access } from '../../contracts/visits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { EndPage, unlessGone } from '../shop/end-page.tsx';
import { dayText } from '../shop/shop-format.ts';
import { StatusCard } from '../shop/status-card.tsx';

/** Where a guest confirms or leaves their place on a waiting list. */
export function WaitingPage({ id, token }: Access) {
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(anonymousBookingApi.waitingEntry({ id, token })), [id, token]),
  );
  const { value: entry, reload } = loaded;
  if (entry === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder loaded={loaded} />
      </div>
    );
  if (entry === null)
    return (
      <EndPage title={t('You are off this list')}>
        {t('You have left it, the day has passed, or we have mailed you an offer.')}
      </EndPage>
    );

  const day = dayText(entry.date);
  return (
    <StatusCard
      icon="clock"
      title={entry.is_confirmed ? t('You are on the waiting list') : t('Join the waiting list')}
      lead={
        entry.is_closed
          ? t('No times are offered on {day} now. You keep your place, in case that changes.', { day })
          : t('If a time becomes free on {day} and it is your turn, we mail you an offer.', { day })
      }
    >
      <b>{t('For {name}', { name: entry.customer })}</b>
      <div className="buttons">
        {!entry.is_confirmed && (
          <ActionButton
            className="main"
            run={() => anonymousBookingApi.confirmWaiting({ id, token }).finally(reload)}
          >
            {t('Confirm')}
          </ActionButton>
        )}
        <ActionButton run={() => anonymousBookingApi.leaveWaitingList({ id, token }).finally(reload)}>
          {entry.is_confirmed ? t('Leave the list') : t('No, thanks')}
        </ActionButton>
      </div>
    </StatusCard>
  );
}
