import { Info } from 'luxon';
import { Fragment, useCallback } from 'react';
import type { WorkingHoursConfig } from '../../contracts/hours.ts';
import { ActionButton, ConfirmButton, CopyField } from '../controls/actions.tsx';
import { Form, FormField, type FormValues, PriceField, SubmitButton } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { t } from '../foundation/language.ts';
import { readTypedPrice } from '../foundation/typed-price.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { authenApi, bookingApi } from '../session/clients.ts';
import { askForPassword, needsPassword, withFreshSession } from '../session/fresh-session.tsx';
import type { Session } from '../session/session.ts';
import { useShop } from '../shop/shop.tsx';
import { PageHeading } from '../shop/title.tsx';
import { DaysOff } from './blocks.tsx';
import { saveChange } from './collisions.tsx';
import { DayField } from './day-field.tsx';
import { browserTimeZone, TimeZoneField } from './details.tsx';
import { loadHours, OtherHours } from './other-hours.tsx';
import { PrivateCalendars } from './private-calendars.tsx';
import { hoursExample, rangesText, readTypedRanges } from './typed-ranges.ts';
import { useEdits } from './use-edits.ts';

const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;

/** A barber's week, days off and calendars, for that barber or the owner. */
export function HoursPage({ barberId, session }: { readonly barberId: number; readonly session: Session }) {
  const person = useAsyncValue(
    useCallback(() => authenApi.check({ user_id: `${barberId}` }), [barberId]),
  ).value;
  return (
    <div className="sheet narrow stack steps">
      <div className="stack hours">
        {session.userType === 'admin' && <Link to="/shop/team">{t('Back to the team')}</Link>}
        <PageHeading>{t('Working hours')}</PageHeading>
        <p className="lead">
          <b>{person && `${person.first_name} ${person.last_name}. `}</b>
          {t(hoursExample)}
        </p>
        <HoursForm key={barberId} barberId={barberId} />
      </div>
      <OtherHours barberId={barberId} />
      <DaysOff barberId={barberId} />
      <PrivateCalendars id={barberId} />
      <CalendarFeed id={barberId} />
    </div>
  );
}

/** What the form edits: each weekday, and not the hours of single dates. */
const fieldsOf = ({ time_zone, slot_minutes, price, week }: WorkingHoursConfig): WorkingHoursConfig => ({
  time_zone,
  slot_minutes,
  price,
  week: Object.fromEntries(days.map((day) => [day, week[day] ?? []])),
});

function HoursForm({ barberId }: { readonly barberId: number }) {
  const { barbers, services, settings, is_set_up: isSetUp } = useShop();
  const stored = barbers.find(({ id }) => id === barberId)?.hours;
  const suggested: WorkingHoursConfig = {
    time_zone: isSetUp ? settings.time_zone : browserTimeZone,
    slot_minutes: 30,
    price: services[0]?.price ?? 0,
    week: Object.fromEntries(days.slice(0, 5).map((day) => [day, [['09:00', '17:00']]])),
  };
  const edits = useEdits(fieldsOf(stored ?? suggested), () =>
    loadHours(barberId).then((hours) => hours && fieldsOf(hours)),
  );
  const { shown } = edits;
  const zone = shown.time_zone;

  function save(fields: FormValues): Promise<void> {
    const edited = {
      time_zone: fields.time_zone ?? zone,
      slot_minutes: Number(fields.slot_minutes),
      price: 'price' in fields ? readTypedPrice(fields.price) : shown.price,
      week: Object.fromEntries(days.map((day) => [day, readTypedRanges(`hours.week.${day}`, fields)])),
    };
    return edits.save(edited, (hours, revision) =>
      saveChange((resolution) => bookingApi.saveHours({ ...resolution, id: barberId, hours, revision })),
    );
  }

  return (
    <Form send={save} savedText={t('Saved. Customers can book these hours.')}>
      {stored === undefined && (
        <p className="banner">{t('These are a suggestion. Nothing can be booked until you save.')}</p>
      )}
      <Fragment key={edits.version}>
        {days.map((day, index) => (
          <DayField
            key={day}
            label={Info.weekdays()[index] ?? day}
            name={`hours.week.${day}`}
            initial={rangesText(shown.week[day] ?? [])}
          />
        ))}
        {(!isSetUp || zone !== settings.time_zone) && <TimeZoneField zone={zone} />}
        <FormField
          label={t('Interval')}
          name="slot_minutes"
          type="number"
          min={1}
          max={1440}
          defaultValue={shown.slot_minutes}
          hint={t('Minutes between the times that are offered.')}
        />
        {services.length === 0 && (
          <PriceField
            currency={settings.currency}
            defaultValue={stored && shown.price}
            hint={t('It applies until the shop lists services.')}
          />
        )}
      </Fragment>
      <SubmitButton>{t('Save working hours')}</SubmitButton>
    </Form>
  );
}

/** The URL is null without a feed, and undefined if it is shown only after the password. */
const loadFeed = (id: number): Promise<{ url?: string | null }> =>
  bookingApi.feedAddress({ id }).catch((error: unknown) => {
    if (needsPassword(error)) return {};
    throw error;
  });

function CalendarFeed({ id }: { readonly id: number }) {
  const { value, reload } = useAsyncValue(useCallback(() => loadFeed(id), [id]));
  return (
    <section className="stack">
      <h2>{t('Calendar feed')}</h2>
      <p>{t('Subscribe to it in a calendar app. Its address gives access to these appointments.')}</p>
      {value?.url && <CopyField label={t('Feed address')} url={value.url} />}
      <div className="buttons">
        {value?.url === null && (
          <ActionButton run={() => withFreshSession(() => bookingApi.renewFeed({ id })).then(reload)}>
            {t('Create feed address')}
          </ActionButton>
        )}
        {value && value.url === undefined && (
          <ActionButton run={() => askForPassword().then(reload)}>{t('Show link')}</ActionButton>
        )}
        {value && value.url !== null && (
          <ConfirmButton
            label={t('Revoke address')}
            yes={t('Yes, revoke address')}
            run={() => bookingApi.revokeFeed({ id }).then(reload)}
          >
            {t('It stops working at once. You can create a new one.')}
          </ConfirmButton>
        )}
      </div>
    </section>
  );
}
