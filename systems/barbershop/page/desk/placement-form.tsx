import { ApiError, HoldfastError } from 'holdfast/client';
import type { DateTime } from 'luxon';
import { type ReactNode, useCallback, useState } from 'react';
import {
  Checkbox,
  Form,
  FormField,
  type FormValues,
  SelectField,
  SubmitButton,
} from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { clockText, dayText } from '../shop/shop-format.ts';
import { dateOf, inShop, instantOf } from '../shop/shop-time.ts';

/** The values of a date and a time field. Either may be empty. */
export interface LocalTime {
  readonly date: string;
  readonly time: string;
}

/** A barber who cannot be booked is replaced by the first one who can. */
export function useBarberChoice(wantedId: number | undefined): [number, (id: number) => void] {
  const { barbers } = useShop();
  return useState((barbers.find(({ id }) => id === wantedId) ?? barbers[0])?.id ?? 0);
}

export interface WantedPlace {
  readonly employee_id: number;
  readonly starts_at: string;
  readonly outside_hours: boolean;
}

interface PlacementFormProps {
  readonly barberId: number;
  readonly chooseBarber: (id: number) => void;
  readonly when: LocalTime;
  readonly chooseTime: (when: LocalTime) => void;
  readonly action: string;
  /** What the free times are for. It must be a stable object. */
  readonly order: { readonly service_ids?: number[]; readonly visit_id?: number };
  readonly send: (placement: WantedPlace, fields: FormValues) => Promise<unknown>;
  readonly children?: ReactNode;
  /** It follows the choice of the barber. */
  readonly barberField?: ReactNode;
  /** It follows the time, which thereby stands higher in a long form. */
  readonly lastField?: ReactNode;
  /** It stands above the button, and so is always in view. */
  readonly warning?: ReactNode;
}

/** Asks for a barber and a time. A closed time is refused once, and can then be allowed. */
export function PlacementForm({
  order,
  action,
  send,
  children,
  barberField,
  lastField,
  barberId,
  chooseBarber,
  when: { date, time },
  chooseTime: choose,
  warning,
}: PlacementFormProps) {
  const { barbers } = useShop();
  const [wasClosed, setWasClosed] = useState(false);
  if (barbers.length === 0) return <p>{t('No barber has working hours yet. Set them first.')}</p>;

  async function submit(fields: FormValues): Promise<void> {
    const starts_at = instantOf(fields.date ?? '', fields.time ?? '');
    try {
      await send(
        { employee_id: Number(fields.barber), starts_at, outside_hours: 'outside_hours' in fields },
        fields,
      );
    } catch (error) {
      if (error instanceof ApiError && error.reason === 'closed') setWasClosed(true);
      explainOverlap(error);
    }
  }

  return (
    <Form send={submit}>
      {children}
      <SelectField
        label={t('Barber')}
        name="barber"
        value={barberId}
        onChange={({ target }) => chooseBarber(Number(target.value))}
        options={barbers.map(({ id, name }) => [id, name])}
      />
      {barberField}
      <div className="pair">
        <FormField
          label={t('Date')}
          name="date"
          type="date"
          value={date}
          onChange={({ target }) => choose({ date: target.value, time })}
        />
        <FormField
          label={t('Time')}
          name="time"
          type="time"
          value={time}
          onChange={({ target }) => choose({ date, time: target.value })}
        />
      </div>
      <FreeTimes {...{ order, barberId, date, time }} choose={(time) => choose({ date, time })} />
      {lastField}
      {/* It stays in view, and so repeats the fields that may have scrolled out of it. */}
      <div className="form-end">
        <small>{[barbers.find(({ id }) => id === barberId)?.name, whenText(date, time)].join(' · ')}</small>
        {warning}
        {wasClosed && <Checkbox name="outside_hours">{t('Allow this time anyway')}</Checkbox>}
        <SubmitButton>{action}</SubmitButton>
      </div>
    </Form>
  );
}

/** Null while a field is empty. */
export const startOf = ({ date, time }: LocalTime): string | null =>
  date === '' || time === '' ? null : inShop(`${date}T${time}`).toISO();

function whenText(date: string, time: string): string {
  const start = startOf({ date, time });
  return start === null ? t('Choose a time') : `${dayText(start, 'short')}, ${clockText(start)}`;
}

export const overlapText = (): string =>
  t('This overlaps another appointment, counting the clean-up time of both.');

export function explainOverlap(error: unknown): never {
  if (!(error instanceof ApiError) || error.reason !== 'taken') throw error;
  throw new HoldfastError('aborted', overlapText());
}

interface FreeTimesProps extends LocalTime, Pick<PlacementFormProps, 'order' | 'barberId'> {
  readonly choose: (time: string) => void;
}

function FreeTimes({ order, barberId, date, time, choose }: FreeTimesProps) {
  const needsService = useShop().services.length > 0 && order.service_ids?.length === 0;
  const load = useCallback(async () => {
    if (needsService || date === '') return t('Choose a service and a date to see the free times.');
    return bookingApi.deskTimes({ ...order, employee_id: barberId, date }).catch(userFacingErrorMessageOf);
  }, [order, barberId, date, needsService]);
  const { value: times = '', isStale } = useAsyncValue(load);

  if (isStale) return <small>{t('Loading …')}</small>;
  if (typeof times === 'string') return <small>{times}</small>;
  if (times.length === 0) return <small>{t('This barber has no free time left on this day.')}</small>;
  return (
    <fieldset className="slots few" aria-label={t('Free times')}>
      {times.map((each) => {
        const value = localTimeOf(inShop(each)).time;
        return (
          <button key={each} type="button" aria-pressed={value === time} onClick={() => choose(value)}>
            {clockText(each)}
          </button>
        );
      })}
    </fieldset>
  );
}

export const localTimeOf = (at: DateTime): LocalTime => ({
  date: dateOf(at),
  time: at.toFormat('HH:mm', { numberingSystem: 'latn' }),
});
