import { useState } from 'react';
import { upcomingAppointmentStates } from '../../contracts/states.ts';
import { Form, FormField, type FormValues, PriceField, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { readTypedPrice } from '../foundation/typed-price.ts';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { servicesText } from '../shop/shop-format.ts';
import { totalOf } from '../shop/terms.ts';
import { ServiceChoice } from './choices.tsx';
import { minutesOf } from './periods.ts';
import { explainOverlap } from './placement-form.tsx';
import { asSeen, type VisitFormProps } from './seen.ts';
import { type ReachableCustomer, Telling, tellingIn } from './telling.tsx';

interface AmendFormProps extends VisitFormProps {
  readonly customer: ReachableCustomer | undefined;
}

/** Changes a visit's services, length and price. Other services suggest their own length and price. */
export function AmendForm({ visit, customer, settle }: AmendFormProps) {
  const { services, settings } = useShop();
  const bookedMinutes = `${Math.round(minutesOf(visit))}`;
  const [serviceIds, setServiceIds] = useState<number[]>();
  const [minutes, setMinutes] = useState(bookedMinutes);
  const [price, setPrice] = useState(`${visit.price}`);
  const keepsLength = serviceIds === undefined && minutes === bookedMinutes;

  const chosenText = servicesText(
    serviceIds ? { services: services.filter(({ id }) => serviceIds.includes(id)) } : visit,
  );
  const hasOtherTerms =
    chosenText !== servicesText(visit) || Number(price.replace(',', '.')) !== visit.price;
  const isUpcoming =
    upcomingAppointmentStates.includes(visit.state) && Date.parse(visit.starts_at) > Date.now();

  function choose(ids: number[]): void {
    const chosen = services.filter(({ id }) => ids.includes(id));
    setServiceIds(chosen.map(({ id }) => id));
    const total = totalOf(chosen, visit.employee_id);
    setMinutes(`${total.minutes}`);
    setPrice(total.price.toFixed(2));
  }

  async function save(fields: FormValues): Promise<void> {
    const change = {
      service_ids: serviceIds,
      // A length that is sent replaces the one that an undo gives back to a shortened visit.
      minutes: keepsLength ? undefined : Number(minutes),
      price: readTypedPrice(price),
    };
    await settle(bookingApi.amend({ ...asSeen(visit), ...change, ...tellingIn(fields) })).catch(
      explainOverlap,
    );
  }

  return (
    <Form send={save}>
      <ServiceChoice
        barberId={visit.employee_id}
        chosen={serviceIds ?? visit.services.map(({ id }) => id)}
        choose={choose}
      />
      <div className="pair">
        <FormField
          label={t('Length (min)')}
          name="minutes"
          type="number"
          min={keepsLength ? 0 : 1}
          max={1_440}
          value={minutes}
          onChange={({ target }) => setMinutes(target.value)}
        />
        <PriceField
          currency={serviceIds === undefined ? visit.currency : settings.currency}
          value={price}
          onChange={({ target }) => setPrice(target.value)}
        />
      </div>
      {isUpcoming && <Telling customer={customer} isMailed={hasOtherTerms} />}
      <SubmitButton>{t('Save changes')}</SubmitButton>
    </Form>
  );
}
