import { useCallback, useState } from 'react';
import type { Visit } from '../../contracts/visits.ts';
import { FormField, SelectField } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { clockText, nameText, shopDateOf } from '../shop/shop-format.ts';
import { canMove, type VisitFormProps } from './seen.ts';
import { SwapForm } from './swap-form.tsx';

/** Asks for the visit to swap with, which may be on another day. It needs no pointer. */
export function SwapChoice({ visit, settle }: VisitFormProps) {
  const [date, setDate] = useState(shopDateOf(visit.starts_at));
  const [otherId, setOtherId] = useState('');
  const loaded = useAsyncValue(
    useCallback(
      async () => (date === '' ? [] : (await bookingApi.calendar({ from: date })).visits),
      [date],
    ),
  );
  const visits = loaded.isStale ? undefined : loaded.value;
  const candidates = visits?.filter((each) => each.id !== visit.id && canMove(each));
  const other = candidates?.find(({ id }) => `${id}` === otherId);

  return (
    <>
      <FormField
        label={t('Date')}
        name="date"
        type="date"
        value={date}
        onChange={({ target }) => setDate(target.value)}
        autoFocus
      />
      {candidates === undefined || loaded.hasFailed ? (
        <LoadingPlaceholder loaded={loaded} />
      ) : (
        <SelectField
          label={t('Swap with')}
          value={other?.id ?? ''}
          onChange={({ target }) => setOtherId(target.value)}
          options={[
            ['', candidates.length === 0 ? t('No bookings') : t('Please choose')],
            ...candidates.map((each) => [each.id, labelOf(each)] as const),
          ]}
        />
      )}
      {other && <SwapForm key={other.id} {...{ visit, other, settle }} back={() => setOtherId('')} />}
    </>
  );
}

const labelOf = ({ starts_at, customer, barber }: Visit): string =>
  [clockText(starts_at), nameText(customer), nameText(barber)].join(' · ');
