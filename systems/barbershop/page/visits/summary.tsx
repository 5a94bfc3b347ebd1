import type { Visit } from '../../contracts/visits.ts';
import { StarRating } from '../barbers/stars.tsx';
import { dayText, moneyText, servicesText, spanText } from '../shop-format.ts';

const stateLabels: Readonly<Record<Visit['state'], string>> = {
  requested: 'Not confirmed yet',
  confirmed: 'Confirmed',
  declined: 'Declined',
  expired: 'Not confirmed in time',
  cancelled: 'Cancelled',
  completed: 'Completed',
  no_show: 'No-show',
};

export const stateText = ({ state, held_until }: Visit): string =>
  held_until === null ? stateLabels[state] : 'Held, not booked yet';

export const isUpcoming = ({ state, starts_at }: Visit): boolean =>
  (state === 'requested' || state === 'confirmed') && Date.parse(starts_at) > Date.now();

export function VisitSummary({
  visit,
  showsCustomer,
}: {
  readonly visit: Visit;
  readonly showsCustomer?: boolean;
}) {
  return (
    <div className="summary">
      <p className="name">
        {dayText(visit.starts_at)}, <span>{spanText(visit)}</span>
      </p>
      <p>
        {servicesText(visit)} with {visit.barber} · {moneyText(visit.price, visit.currency)}
      </p>
      {showsCustomer && <p>For {visit.customer}</p>}
      {visit.cancel_reason !== '' && <p>Reason: {visit.cancel_reason}</p>}
      {visit.note !== '' && <p className="note">“{visit.note}”</p>}
      <p>
        <span className="state" data-state={visit.state}>
          {stateText(visit)}
        </span>{' '}
        {visit.stars !== null && <StarRating rating={`${visit.stars}`} />}
      </p>
    </div>
  );
}
