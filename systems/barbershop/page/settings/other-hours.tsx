import { HoldfastError } from 'holdfast/client';
import type { WorkingHoursConfig } from '../../contracts/hours.ts';
import { codedProblem } from '../../contracts/problems.ts';
import { ActionButton, DialogButton } from '../controls/actions.tsx';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { dayText, shopToday } from '../shop/shop-format.ts';
import { saveChange } from './collisions.tsx';
import { DayField } from './day-field.tsx';
import { atCurrentRevision } from './revision.ts';
import { rangesText, readTypedRanges } from './typed-ranges.ts';

export async function loadHours(barberId: number): Promise<WorkingHoursConfig | undefined> {
  const { barbers } = await anonymousBookingApi.shop();
  return barbers.find(({ id }) => id === barberId)?.hours;
}

/** Past dates can go, because reports use the hours that were stored at the time. */
const upcomingDatesOf = ({ dates = {} }: WorkingHoursConfig) =>
  Object.entries(dates)
    .filter(([date]) => date >= shopToday())
    .sort();

/** Changes one date of the hours as they are stored now. Without `ranges`, the weekday's hours apply. */
function saveDate(id: number, date: string, ranges: [string, string][] | undefined): Promise<void> {
  return atCurrentRevision(async (revision) => {
    const stored = await loadHours(id);
    if (stored === undefined) {
      const { message, details } = codedProblem('not_found', 'Barber');
      throw new HoldfastError('not_found', message, { publicDetails: details });
    }

    const dates = Object.fromEntries(upcomingDatesOf(stored).filter(([other]) => other !== date));
    if (ranges !== undefined) dates[date] = ranges;
    const hours = { ...stored, dates };
    await saveChange((resolution) => bookingApi.saveHours({ ...resolution, id, hours, revision }));
  });
}

/** The dates on which a barber's hours differ from those of the weekday. */
export function OtherHours({ barberId: id }: { readonly barberId: number }) {
  const hours = useShop().barbers.find((barber) => barber.id === id)?.hours;
  if (hours === undefined) return null;

  const upcoming = upcomingDatesOf(hours);
  const add = (fields: FormValues): Promise<void> =>
    saveDate(id, fields.date ?? '', readTypedRanges('ranges', fields));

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
            <ActionButton run={() => saveDate(id, date, undefined)}>{t('Remove')}</ActionButton>
          </li>
        ))}
      </ul>
    </section>
  );
}
