import { ApiError, HoldfastError } from 'holdfast/client';
import { useCallback, useState } from 'react';
import type { Visit } from '../../contracts/visits.ts';
import { Checkbox, ErrorMessage, Form, type FormValues, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { moneyText, nameText } from '../shop/shop-format.ts';
import { minutesOf, type Period } from './periods.ts';
import { Placement } from './placement.tsx';
import { explainOverlap } from './placement-form.tsx';
import { asSeen, type VisitFormProps } from './seen.ts';
import { Telling, tellingIn } from './telling.tsx';

interface SwapFormProps extends VisitFormProps {
  readonly other: Visit;
  readonly back: () => void;
}

/** Shows where a swap would put two visits. A closed time is refused once, and can then be allowed. */
export function SwapForm({ visit, other, settle, back }: SwapFormProps) {
  const [wasClosed, setWasClosed] = useState(false);
  const minutes = chairMinutesOf(visit);
  const otherMinutes = chairMinutesOf(other);
  const loadPlaces = useCallback(
    () =>
      bookingApi
        .previewSwap({ id: visit.id, other_id: other.id })
        .catch((error: unknown) => explainMisfit(error, minutes, otherMinutes))
        .catch(userFacingErrorMessageOf),
    [visit.id, other.id, minutes, otherMinutes],
  );
  const places = useAsyncValue(loadPlaces).value;
  const backButton = (
    <button type="button" onClick={back}>
      {t('Go back')}
    </button>
  );

  if (places === undefined) return <p>{t('Loading …')}</p>;
  if (typeof places === 'string')
    return (
      <>
        <ErrorMessage>
          {t('{one} and {other} cannot swap.', {
            one: nameText(visit.customer),
            other: nameText(other.customer),
          })}{' '}
          {places}
        </ErrorMessage>
        {backButton}
      </>
    );

  const { visit: placeOfVisit, other: placeOfOther } = places;

  async function swap(fields: FormValues): Promise<void> {
    const named = (each: Visit, to: Period) => ({
      ...asSeen(each),
      ...tellingIn(fields, untoldFieldOf(each)),
      to_starts_at: to.starts_at,
    });
    try {
      await settle(
        bookingApi.swap({
          ...named(visit, placeOfVisit),
          other: named(other, placeOfOther),
          outside_hours: 'outside_hours' in fields,
        }),
      );
    } catch (error) {
      if (error instanceof ApiError && error.reason === 'closed') setWasClosed(true);
      explainMisfit(error, minutes, otherMinutes);
    }
  }

  return (
    <Form send={swap}>
      <SwappedVisit visit={visit} to={placeOfVisit} barber={other.barber} />
      <SwappedVisit visit={other} to={placeOfOther} barber={visit.barber} />
      <div className="form-end">
        {wasClosed && <Checkbox name="outside_hours">{t('Allow this time anyway')}</Checkbox>}
        <div className="buttons">
          <SubmitButton>{t('Swap appointments')}</SubmitButton>
          {backButton}
        </div>
      </div>
    </Form>
  );
}

const chairMinutesOf = (visit: Visit): number => Math.round(minutesOf(visit)) + visit.cleanup_minutes;

function explainMisfit(error: unknown, one: number, other: number): never {
  const isTaken = error instanceof ApiError && error.reason === 'taken';
  if (!isTaken || one === other) return explainOverlap(error);

  throw new HoldfastError(
    'aborted',
    t('Their lengths differ: {one} and {other} min, with the clean-up. The longer one does not fit.', {
      one,
      other,
    }),
  );
}

const untoldFieldOf = ({ id }: Visit): string => `is_untold_${id}`;

interface SwappedVisitProps {
  readonly visit: Visit;
  readonly to: Period;
  readonly barber: string;
}

function SwappedVisit({ visit, to, barber }: SwappedVisitProps) {
  const { customer_id: customerId } = visit;
  const customer = useAsyncValue(useCallback(() => bookingApi.customer({ id: customerId }), [customerId]));
  const price = moneyText(visit.price, visit.currency);
  const isPast = Date.parse(to.ends_at) <= Date.now();

  return (
    <fieldset className="swapped">
      <legend>{nameText(visit.customer)}</legend>
      <dl className="change">
        <dt>{t('Before')}</dt>
        <dd>
          <Placement period={visit} barber={nameText(visit.barber)} price={price} />
        </dd>
        <dt>{t('After')}</dt>
        <dd>
          <Placement period={to} barber={nameText(barber)} price={price} />
        </dd>
      </dl>
      {visit.series_id !== null && <p className="banner">{t('Only this visit of the series changes.')}</p>}
      {isPast && <p className="banner doubtful">{t('This time is in the past.')}</p>}
      {customer.value === undefined && !customer.hasFailed ? (
        <p>{t('Loading …')}</p>
      ) : (
        <Telling customer={customer.value} isMailed={!isPast} field={untoldFieldOf(visit)} />
      )}
    </fieldset>
  );
}
