import type { Visit } from '../../contracts/visits.ts';
import { StarRating } from '../barbers/stars.tsx';
import { ShopFacts } from '../front/hero.tsx';
import { Icon } from '../icons.tsx';
import { t } from '../language.ts';
import { dayText, moneyText, nameText, servicesText, spanText } from '../shop-format.ts';
import { StateBadge } from './summary.tsx';

/** An appointment as its customer sees it. */
export function VisitTicket({
  visit,
  hidesState,
}: {
  readonly visit: Visit;
  readonly hidesState?: boolean;
}) {
  return (
    <div className="ticket" role="status">
      <div className="heading">
        <p className="what">
          <b>{dayText(visit.starts_at)}</b> {spanText(visit)}
        </p>
        {!hidesState && <StateBadge visit={visit} />}
      </div>
      <ul className="facts">
        <li>
          <Icon name="scissors" />
          <span>
            {t('{services} with {barber}', {
              services: servicesText(visit),
              barber: nameText(visit.barber),
            })}
          </span>{' '}
          <b>{moneyText(visit.price, visit.currency)}</b>
        </li>
        <li>
          <Icon name="person" /> {t('For {name}', { name: visit.customer })}
        </li>
      </ul>
      <ShopFacts />
      {visit.cancel_reason !== '' && <p>{t('Reason: {reason}', { reason: visit.cancel_reason })}</p>}
      {visit.note !== '' && <p className="note">“{visit.note}”</p>}
      {visit.stars !== null && <StarRating rating={`${visit.stars}`} />}
    </div>
  );
}
