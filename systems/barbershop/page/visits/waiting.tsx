import { useCallback } from 'react';
import type { Access } from '../../contracts/visits.ts';
import { ActionButton } from '../actions.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { anonymousBookingApi } from '../session/clients.ts';
import { dayText } from '../shop-format.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { EndPage, unlessGone } from './end-page.tsx';

/** Where a guest confirms or leaves their place on a waiting list. */
export function WaitingPage({ id, token }: Access) {
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(anonymousBookingApi.waitingEntry({ id, token })), [id, token]),
  );
  const { value: entry, reload } = loaded;
  if (entry === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder what="the waiting list" loaded={loaded} />
      </div>
    );
  if (entry === null)
    return (
      <EndPage title="You are off this list">
        You have left it, the day has passed, or we have mailed you an offer.
      </EndPage>
    );

  return (
    <div className="sheet narrow stack">
      <PageHeading>
        {entry.is_confirmed ? 'You are on the waiting list' : 'Join the waiting list'}
      </PageHeading>
      <p className="card">
        If a time becomes free on {dayText(entry.date)} and it is your turn, we mail you an offer.
      </p>
      <div className="buttons">
        {!entry.is_confirmed && (
          <ActionButton
            className="main"
            run={() => anonymousBookingApi.confirmWaiting({ id, token }).finally(reload)}
          >
            Confirm
          </ActionButton>
        )}
        <ActionButton run={() => anonymousBookingApi.leaveWaitingList({ id, token }).finally(reload)}>
          Leave the list
        </ActionButton>
      </div>
    </div>
  );
}
