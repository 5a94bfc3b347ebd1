import type { Visit } from '../../contracts/visits.ts';
import { t } from '../foundation/language.ts';
import { clockText, dayText, moneyText, nameText, numberText, servicesText } from '../shop/shop-format.ts';

interface CustomerHistory {
  readonly next: Visit | undefined;
  readonly last: Visit | undefined;
  /** The visits that have taken place. A past one counts unless it was marked otherwise. */
  readonly attended: readonly Visit[];
}

/** `visits` has the latest first. */
export function historyOf(visits: readonly Visit[]): CustomerHistory {
  const isOver = (visit: Visit): boolean => Date.parse(visit.ends_at) <= Date.now();
  const attended = visits.filter(
    (each) => each.state === 'completed' || (each.state === 'confirmed' && isOver(each)),
  );
  const isBooked = ({ state, held_until }: Visit): boolean =>
    state === 'confirmed' || (state === 'requested' && held_until === null);
  return { next: visits.findLast((each) => isBooked(each) && !isOver(each)), last: attended[0], attended };
}

/** As in the revenue, only completed visits count, and currencies are not added up. */
function spentText(visits: readonly Visit[]): string {
  const totals = new Map<string, number>();
  for (const { state, currency, price } of visits) {
    if (state === 'completed') totals.set(currency, (totals.get(currency) ?? 0) + price);
  }
  return [...totals].map(([currency, total]) => moneyText(total, currency)).join(' + ') || moneyText(0);
}

interface OverviewProps {
  readonly visits: readonly Visit[];
  readonly open: (visit: Visit) => void;
}

/** What the desk needs to know of a customer at a glance. */
export function CustomerOverview({ visits, open }: OverviewProps) {
  const { next, last, attended } = historyOf(visits);
  const figures = [
    [t('Visits'), numberText(attended.length)],
    [t('No-shows'), numberText(visits.filter(({ state }) => state === 'no_show').length)],
    [t('Total spent'), spentText(visits)],
  ];

  return (
    <dl className="customer-overview">
      <VisitFact label={t('Next visit')} visit={next} open={open} />
      <VisitFact label={t('Last visit')} visit={last} open={open} />
      {figures.map(([label, value]) => (
        <div key={label} className="card figure">
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

function VisitFact({
  label,
  visit,
  open,
}: Pick<OverviewProps, 'open'> & { readonly label: string; readonly visit: Visit | undefined }) {
  return (
    <div className="card">
      <dt>{label}</dt>
      <dd>
        {visit === undefined ? (
          t('None yet')
        ) : (
          <>
            <button type="button" onClick={() => open(visit)}>
              {dayText(visit.starts_at, 'short')}, {clockText(visit.starts_at)}
            </button>
            <small>
              {t('{services} with {barber}', {
                services: servicesText(visit),
                barber: nameText(visit.barber),
              })}
            </small>
          </>
        )}
      </dd>
    </div>
  );
}
