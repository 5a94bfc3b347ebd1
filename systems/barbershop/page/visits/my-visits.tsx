import { ActionButton } from '../controls/actions.tsx';
import { Link } from '../controls/link.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { dayText } from '../shop/shop-format.ts';
import { PageHeading } from '../shop/title.tsx';
import { isUpcoming, VisitSummary } from '../shop/visit-summary.tsx';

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
        {waiting.map(({ id, date, customer, is_closed: isClosed }) => (
          <li key={`waiting ${id}`}>
            <div className="summary">
              <p>{t('You are on the waiting list for {day}.', { day: dayText(date) })}</p>
              {isClosed && (
                <p>
                  {t('No times are offered on {day} now. You keep your place, in case that changes.', {
                    day: dayText(date),
                  })}
                </p>
              )}
              <p>{t('For {name}', { name: customer })}</p>
            </div>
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
