import { ActionButton, DialogButton } from '../controls/actions.tsx';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { dayText, shopToday } from '../shop/shop-format.ts';
import { saveChange } from './collisions.tsx';
import { DayField } from './day-field.tsx';
import { rangesText, readTypedRanges } from './typed-ranges.ts';

/** The dates on which a barber's hours differ from those of the weekday. */
export function OtherHours({ barberId: id }: { readonly barberId: number }) {
  const hours = useShop().barbers.find((barber) => barber.id === id)?.hours;
  if (hours === undefined) return null;

  // Past dates can go, because reports use the hours that were stored at the time.
  const upcoming = Object.entries(hours.dates ?? {})
    .filter(([date]) => date >= shopToday())
    .sort();
  const save = (entries: typeof upcoming): Promise<void> =>
    saveChange((resolution) =>
      bookingApi.saveHours({ ...resolution, id, hours: { ...hours, dates: Object.fromEntries(entries) } }),
    );
  const add = (fields: FormValues): Promise<void> =>
    save([...upcoming, [fields.date ?? '', readTypedRanges('ranges', fields)]]);

  return (
    <section className="stack">
      <div className="heading">
        <h2>{t('Other hours on one date')}</h2>
        <DialogButton label={t('Add a date')} title={t('Other hours on one date')}>
          {(close) => (
            <Form send={(fields) => add(fields).then(close)}>
              <FormField label={t('Date')} name="date" type="date" min={shopToday()} />
              <DayField label={t('Working hours')} name="ranges" initial="" />
              <SubmitButton>{t('Save changes')}</SubmitButton>
            </Form>
          )}
        </DialogButton>
      </div>
      <ul className="rows">
        {upcoming.map(([date, ranges]) => (
          <li key={date}>
            <p>
              <b>{dayText(date)}</b>
              <br />
              {rangesText(ranges) || t('Closed')}
            </p>
            <ActionButton run={() => save(upcoming.filter(([other]) => other !== date))}>
              {t('Remove')}
            </ActionButton>
          </li>
        ))}
      </ul>
    </section>
  );
}
