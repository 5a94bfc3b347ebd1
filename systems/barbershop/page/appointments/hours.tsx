import { InvalidInput } from 'holdfast/client';
import { useCallback } from 'react';
import { navigate } from '../address.ts';
import { Form, FormField, SubmitButton } from '../form.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';

const days = {
  mon: 'Monday',
  tue: 'Tuesday',
  wed: 'Wednesday',
  thu: 'Thursday',
  fri: 'Friday',
  sat: 'Saturday',
  sun: 'Sunday',
};

export function WorkingHoursForm({ barberId }: { readonly barberId: number }) {
  const loaded = useAsyncValue(
    useCallback(() => bookingApi.hours({ employee_id: `${barberId}` }), [barberId]),
  );
  const hours = loaded.value;
  return (
    <div className="sheet hours">
      <PageHeading>Working hours</PageHeading>
      <p className="lead">For example 9:00-12:00, 13:00-17:00. Leave a day off empty.</p>
      {hours === undefined ? (
        <LoadingPlaceholder what="your working hours" loaded={loaded} />
      ) : (
        <Form send={save}>
          {Object.entries(days).map(([day, label]) => (
            <FormField
              key={day}
              label={label}
              name={day}
              required={false}
              defaultValue={hours.week?.[day as keyof typeof days]
                ?.map((range) => range.join('-'))
                .join(', ')}
            />
          ))}
          <FormField
            label="Time zone"
            name="time_zone"
            list="zones"
            defaultValue={hours.time_zone ?? Intl.DateTimeFormat().resolvedOptions().timeZone}
          />
          <datalist id="zones">
            {Intl.supportedValuesOf('timeZone').map((zone) => (
              <option key={zone} value={zone} />
            ))}
          </datalist>
          <FormField
            label="Minutes each"
            name="slot_minutes"
            type="number"
            min={1}
            max={1440}
            defaultValue={hours.slot_minutes ?? 30}
          />
          <FormField
            label="Price"
            name="price"
            type="number"
            min={0}
            step="any"
            defaultValue={hours.price}
          />
          <SubmitButton>Save working hours</SubmitButton>
        </Form>
      )}
    </div>
  );
}

async function save(fields: Readonly<Record<string, string>>): Promise<void> {
  const week = Object.fromEntries(Object.keys(days).map((day) => [day, rangesIn(day, fields[day] ?? '')]));
  await bookingApi.setHours({
    time_zone: fields.time_zone ?? '',
    slot_minutes: Number(fields.slot_minutes),
    price: Number(fields.price),
    week,
  });
  navigate('/appointments');
}

function rangesIn(day: string, text: string): [from: string, to: string][] {
  const parts = text.replace(/\s/g, '').split(',').filter(Boolean);
  return parts.map((part) => {
    const [, from, to] = /^(\d\d?:\d\d)[-–](\d\d?:\d\d)$/.exec(part) ?? [];
    if (from !== undefined && to !== undefined) return [from.padStart(5, '0'), to.padStart(5, '0')];
    throw new InvalidInput('The hours were not saved.', [
      { field: day, message: 'Write hours as 9:00-17:00.' },
    ]);
  });
}
