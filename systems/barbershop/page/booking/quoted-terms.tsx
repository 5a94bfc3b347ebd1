import type { Quote } from '../../contracts/visits.ts';
import { richText, t } from '../foundation/language.ts';
import { Portrait } from '../front/portrait.tsx';
import { useShop } from '../shop/shop.tsx';
import { moneyText, whenText } from '../shop/shop-format.ts';
import { durationText } from '../shop/terms.ts';

interface QuotedTermsProps {
  readonly quote: Quote;
  readonly services: string;
  readonly time: string;
}

/** The time, the barber, the duration and the price to which a customer is about to agree. */
export function QuotedTerms({ quote, services, time }: QuotedTermsProps) {
  const barber = useShop().barbers.find(({ id }) => id === quote.employee_id);
  const price = <b>{moneyText(quote.price, quote.currency)}</b>;
  return (
    <div className="chosen quoted" role="status">
      {barber && <Portrait barber={barber} />}
      <p className="what">
        <b>{whenText(time)}</b>{' '}
        <small>
          {barber ? t('{services} with {barber}', { services, barber: barber.name }) : services}
        </small>{' '}
        <small>
          {durationText([quote])} · {richText('{price}, paid at the shop', { price })}
        </small>
      </p>
    </div>
  );
}
