import { useMemo, useState } from 'react';
import { t } from '../foundation/language.ts';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { inShop } from '../shop/shop-time.ts';
import { otherTermsOf, TermsOffer } from './other-terms.tsx';
import { minutesOf, periodFrom } from './periods.ts';
import { type LocalTime, localTimeOf, PlacementForm, startOf, useBarberChoice } from './placement-form.tsx';
import { asSeen, type VisitFormProps } from './seen.ts';
import { type ReachableCustomer, Telling, tellingIn } from './telling.tsx';

interface MoveFormProps extends VisitFormProps {
  readonly customer: ReachableCustomer | undefined;
}

export function MoveForm({ visit, customer, settle }: MoveFormProps) {
  const shop = useShop();
  const [barberId, chooseBarber] = useBarberChoice(visit.employee_id);
  const barber = shop.barbers.find(({ id }) => id === barberId)?.name ?? '';

  const offered = otherTermsOf(visit, barberId, shop);
  const [takesOffer, setTakesOffer] = useState(false);
  const terms = takesOffer ? offered : undefined;
  const hasOtherTerms = terms !== undefined;
  // On the other barber's terms, the visit needs as much time as a new booking.
  const order = useMemo(
    () => (hasOtherTerms ? { service_ids: visit.services.map(({ id }) => id) } : { visit_id: visit.id }),
    [visit, hasOtherTerms],
  );

  const [chosen, chooseTime] = useState<LocalTime>();
  const when = chosen ?? localTimeOf(inShop(visit.starts_at));
  const period = periodFrom(startOf(when) ?? visit.starts_at, terms?.minutes ?? minutesOf(visit));
  const hasBegun = Date.parse(period.starts_at) <= Date.now();
  // A mail is sent until the visit has ended.
  const hasEnded = Date.parse(period.ends_at) <= Date.now();

  return (
    <PlacementForm
      action={t('Move appointment')}
      {...{ order, barberId, chooseBarber, when, chooseTime }}
      warning={
        hasBegun && (
          <p className="banner doubtful" role="status">
            {hasEnded ? t('This time is in the past, so no mail is sent.') : t('This time is in the past.')}
          </p>
        )
      }
      barberField={
        offered && <TermsOffer barber={barber} terms={offered} isTaken={takesOffer} take={setTakesOffer} />
      }
      send={(placement, fields) =>
        settle(
          bookingApi.move({ ...asSeen(visit), ...placement, ...tellingIn(fields), barber_terms: terms }),
        )
      }
    >
      <Telling customer={customer} isMailed={!hasEnded} />
    </PlacementForm>
  );
}
