import type { Shop } from '../../contracts/shop.ts';
import type { Visit } from '../../contracts/visits.ts';
import { Checkbox } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { moneyText } from '../shop/shop-format.ts';
import { servicesWithIds, totalOf, type VisitTerms } from '../shop/terms.ts';

/** The length and the price of the barber who would get the visit, if they differ from its own barber's. */
export function otherTermsOf(visit: Visit, barberId: number, shop: Shop): VisitTerms | undefined {
  const bookedIds = visit.services.map(({ id }) => id);
  const services = servicesWithIds(shop, bookedIds);
  if (services.length !== bookedIds.length) return undefined;

  const present = totalOf(services, visit.employee_id);
  const other = totalOf(services, barberId);
  return other.minutes === present.minutes && other.price === present.price ? undefined : other;
}

interface TermsOfferProps {
  readonly barber: string;
  readonly terms: VisitTerms;
  readonly isTaken: boolean;
  readonly take: (isTaken: boolean) => void;
}

export const TermsOffer = ({ barber, terms: { minutes, price }, isTaken, take }: TermsOfferProps) => (
  <Checkbox checked={isTaken} onChange={({ target }) => take(target.checked)}>
    {t('Use the length and price of {barber}: {minutes} min, {price}', {
      barber,
      minutes,
      price: moneyText(price),
    })}
  </Checkbox>
);
