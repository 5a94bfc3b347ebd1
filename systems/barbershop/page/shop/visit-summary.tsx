import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { t } from '../foundation/language.ts';
import { dayText, moneyText, nameText, servicesText, spanText } from './shop-format.ts';
import { StarRating } from './stars.tsx';

const stateLabels: Readonly<Record<Visit['state'], string>> = {
  requested: translatable('Waiting for the barber'),
  confirmed: translatable('Confirmed'),
  declined: translatable('Declined'),
  expired: translatable('Not confirmed in time'),
  cancelled: translatable('Cancelled'),
  completed: translatable('Completed'),
  no_show: translatable('No-show'),
};

export const stateText = ({ state, held_until }: Visit): string =>
  held_until === null ? t(stateLabels[state]) : t('Held, not booked yet');

export const isUpcoming = ({ state, starts_at }: Visit): boolean =>
  (state === 'requested' || state === 'confirmed') && Date.parse(starts_at) > Date.now();

export const StateBadge = ({ visit }: { readonly visit: Visit }) => (
  <span className="state" data-state={visit.state}>
    {stateText(visit)}
  </span>
);

export function VisitSummary({
  visit,
  showsCustomer,
}: {
  readonly visit: Visit;
  readonly showsCustomer?: boolean;
}) {
  const barber = nameText(visit.barber);
  return (
    <div className="summary">
      <p className="name">
        {dayText(visit.starts_at)}, <span>{spanText(visit)}</span>
      </p>
      <p>
        {t('{services} with {barber}', { services: servicesText(visit), barber })} ·{' '}
        {moneyText(visit.price, visit.currency)}
      </p>
      {showsCustomer && <p>{t('For {name}', { name: visit.customer })}</p>}
      {visit.cancel_reason !== '' && <p>{t('Reason: {reason}', { reason: visit.cancel_reason })}</p>}
      {visit.note !== '' && <p className="note">“{visit.note}”</p>}
      {visit.staff_note && <p className="note">{t('For staff: {note}', { note: visit.staff_note })}</p>}
      <p>
        <StateBadge visit={visit} /> {visit.stars !== null && <StarRating rating={`${visit.stars}`} />}
      </p>
    </div>
  );
}
