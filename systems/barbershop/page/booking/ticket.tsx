import type { Visit } from '../../contracts/visits.ts';
import { Icon } from '../controls/icons.tsx';
import { t } from '../foundation/language.ts';
import { ShopFacts } from '../front/hero.tsx';
import { dayText, moneyText, nameText, servicesText, spanText } from '../shop/shop-format.ts';
import { StarRating } from '../shop/stars.tsx';
import { StateBadge } from '../shop/visit-summary.tsx';

/** An appointment as its customer sees it. */
export function VisitTicket({ visit }: { readonly visit: Visit }) {
  return (
    <div className="ticket" role="status">
      <div className="heading">
        <p className="what">
          <b>{dayText(visit.starts_at)}</b> {spanText(visit)}
        </p>
        <StateBadge visit={visit} />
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
