import { useCallback, useState } from 'react';
import { bookingLimits } from '../../contracts/limits.ts';
import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import {
  ErrorMessage,
  Form,
  type FormValues,
  PriceField,
  SelectField,
  SubmitButton,
} from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { readTypedPrice } from '../foundation/typed-price.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { clockText, dayText, moneyText } from '../shop/shop-format.ts';
import { servicesWithIds, termsAmong } from '../shop/terms.ts';
import { asSeen, type VisitFormProps } from './seen.ts';

const collisions = {
  taken: translatable('Taken'),
  closed: translatable('Outside the hours, or blocked'),
  past: translatable('In the past'),
};

const numbersUpTo = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

/** Repeats a visit. It books the dates that it shows as free, and no others. */
export function SeriesForm({ visit, settle }: VisitFormProps) {
  const [wanted, setWanted] = useState({ id: visit.id, every_weeks: 4, count: 6 });
  const { value: plan = '', reload } = useAsyncValue(
    useCallback(
      () => bookingApi.seriesDates(wanted).then((dates) => ({ wanted, dates }), userFacingErrorMessageOf),
      [wanted],
    ),
  );
  const dates = typeof plan === 'string' || plan.wanted !== wanted ? [] : plan.dates;
  const skip = dates.filter(({ collision }) => collision !== null).map(({ starts_at }) => starts_at);
  const count = dates.length - skip.length;

  const book = ({ price }: FormValues): Promise<void> =>
    settle(
      bookingApi.bookSeries({ ...wanted, ...asSeen(visit), skip, price: readTypedPrice(price) }),
    ).finally(reload);

  return (
    <Form send={book}>
      <div className="pair">
        <SelectField
          label={t('How often')}
          value={wanted.every_weeks}
          onChange={({ target }) => setWanted({ ...wanted, every_weeks: Number(target.value) })}
          options={numbersUpTo(bookingLimits.seriesWeeksMax).map((weeks) => [
            weeks,
            t('{weeks, plural, one {Every week} other {Every # weeks}}', { weeks }),
          ])}
        />
        <SelectField
          label={t('Further visits')}
          value={wanted.count}
          onChange={({ target }) => setWanted({ ...wanted, count: Number(target.value) })}
          options={numbersUpTo(bookingLimits.seriesVisitsMax).map((each) => [each, `${each}`])}
        />
      </div>
      <SeriesPrice visit={visit} />
      {typeof plan === 'string' && <ErrorMessage>{plan}</ErrorMessage>}
      <ul>
        {dates.map(({ starts_at: startsAt, collision }) => (
          <li key={startsAt} className="heading">
            <span>
              {dayText(startsAt, 'short')}, {clockText(startsAt)}
            </span>
            {collision === null ? (
              <small>{t('Free')}</small>
            ) : (
              <b className="problem">{t(collisions[collision])}</b>
            )}
          </li>
        ))}
      </ul>
      {count > 0 && (
        <SubmitButton>
          {t('Book {count, plural, one {# free date} other {# free dates}}', { count })}
        </SubmitButton>
      )}
    </Form>
  );
}

/** Proposes today's price. If the shop no longer offers the same, it proposes the visit's own. */
function SeriesPrice({ visit }: { readonly visit: Visit }) {
  const shop = useShop();
  const bookedIds = visit.services.map(({ id }) => id);
  const services = servicesWithIds(shop, bookedIds);
  const isOffered =
    bookedIds.length > 0 ? services.length === bookedIds.length : shop.services.length === 0;
  const barbers = shop.barbers.filter(({ id }) => id === visit.employee_id);
  const [today] = isOffered ? termsAmong(barbers, services) : [];

  return (
    <PriceField
      currency={shop.settings.currency}
      defaultValue={(today ?? visit).price.toFixed(2)}
      hint={t('For each further visit. This one is booked at {price}.', {
        price: moneyText(visit.price, visit.currency),
      })}
    />
  );
}
