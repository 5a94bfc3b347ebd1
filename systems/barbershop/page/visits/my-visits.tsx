import { ActionButton } from '../actions.tsx';
import { t } from '../language.ts';
import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import { dayText } from '../shop-format.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { isUpcoming, VisitSummary } from './summary.tsx';

export function MyVisitsPage() {
  const loaded = useAsyncValue(bookingApi.myVisits, limits.appointmentsRefreshMs);
  const { visits, waiting = [] } = loaded.value ?? {};
  return (
    <div className="sheet stack">
      <div className="heading">
        <PageHeading>{t('Appointments')}</PageHeading>
        <Link className="main" to="/book">
          {t('Book an appointment')}
        </Link>
      </div>
      {visits === undefined && <LoadingPlaceholder loaded={loaded} />}
      {visits?.length === 0 && <EmptyStateNotice>{t('You have no appointments.')}</EmptyStateNotice>}
      <ul className="rows">
        {waiting.map(({ id, date }) => (
          <li key={`waiting ${id}`}>
            <p>{t('You are on the waiting list for {day}.', { day: dayText(date) })}</p>
            <ActionButton run={() => bookingApi.leaveWaitingList({ id }).finally(loaded.reload)}>
              {t('Leave the list')}
            </ActionButton>
          </li>
        ))}
        {visits?.map((visit) => (
          <li key={visit.id}>
            <VisitSummary visit={visit} showsCustomer={visit.customer_id < 0} />
            {isUpcoming(visit) && (
              <Link to={`/visit/${visit.id}`}>
                {visit.held_until === null ? t('Reschedule or cancel') : t('Take or decline')}
              </Link>
            )}
            {visit.state === 'completed' && visit.stars === null && (
              <Link to={`/visit/${visit.id}`}>{t('Rate this visit')}</Link>
            )}
          </li>
        ))}
      </ul>
    </div>
  );
}
