import { ApiError, HoldfastError } from 'holdfast/client';
import type { DateTime } from 'luxon';
import { type ReactNode, useState } from 'react';
import { Checkbox, Form, FormField, type FormValues, SelectField, SubmitButton } from '../form.tsx';
import { useShop } from '../shop.tsx';
import { instantOf } from '../shop-format.ts';

interface PlacementFormProps {
  readonly barberId: number | undefined;
  readonly date: string;
  readonly time: string;
  readonly action: string;
  readonly send: (
    placement: { employee_id: number; starts_at: string; outside_hours: boolean },
    fields: FormValues,
  ) => Promise<unknown>;
  readonly children?: ReactNode;
}

/** Asks for a barber and a time. A closed time is refused once, and can then be allowed. */
export function PlacementForm({ barberId, date, time, action, send, children }: PlacementFormProps) {
  const { barbers } = useShop();
  const [wasClosed, setWasClosed] = useState(false);
  if (barbers.length === 0) return <p>No barber has working hours yet. Set them first.</p>;

  async function submit(fields: FormValues): Promise<void> {
    const starts_at = instantOf(fields.date ?? '', fields.time ?? '');
    try {
      await send(
        { employee_id: Number(fields.barber), starts_at, outside_hours: 'outside_hours' in fields },
        fields,
      );
    } catch (error) {
      const reason = error instanceof ApiError ? error.reason : undefined;
      if (reason === 'closed') setWasClosed(true);
      if (reason !== 'taken') throw error;
      throw new HoldfastError(
        'aborted',
        'This overlaps another appointment, counting the clean-up time of both.',
      );
    }
  }

  return (
    <Form send={submit}>
      {children}
      <SelectField
        label="Barber"
        name="barber"
        defaultValue={barberId}
        options={barbers.map(({ id, name }) => [id, name])}
      />
      <div className="pair">
        <FormField label="Date" name="date" type="date" defaultValue={date} />
        <FormField label="Time" name="time" type="time" defaultValue={time} />
      </div>
      {wasClosed && <Checkbox name="outside_hours">Allow this time anyway</Checkbox>}
      <SubmitButton>{action}</SubmitButton>
    </Form>
  );
}

export const timeFieldValueOf = (at: DateTime): string => at.toISO()?.slice(11, 16) ?? '';
