import { useState } from 'react';
import type { Shop } from '../../contracts/shop.ts';
import { navigate } from '../address.ts';
import { Checkbox, Form, FormField, type FormValues, SelectField, SubmitButton } from '../form.tsx';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { saveChange } from './collisions.tsx';

export const browserTimeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

const currencyNames = new Intl.DisplayNames('en', { type: 'currency' });
const currencies = Intl.supportedValuesOf('currency').map(
  (code) => [code, `${code} – ${currencyNames.of(code)}`] as const,
);

export function TimeZoneField({ zone }: { readonly zone: string }) {
  const zones = [...new Set([...Intl.supportedValuesOf('timeZone'), 'UTC', zone])];
  return (
    <SelectField
      label="Time zone"
      name="time_zone"
      defaultValue={zone}
      options={zones.map((each) => [each, each.replaceAll('_', ' ')])}
    />
  );
}

const countryNames = new Intl.DisplayNames('en', { type: 'region' });

async function loadCountries(): Promise<(readonly [string, string])[]> {
  const { getCountries } = await import('libphonenumber-js');
  const countries = getCountries().map((code) => [code, countryNames.of(code) ?? code] as const);
  return countries.sort(([, one], [, other]) => one.localeCompare(other));
}

function CountryField({ country }: { readonly country: string | undefined }) {
  const countries = useAsyncValue(loadCountries).value ?? [];
  const [chosen, choose] = useState(country ?? '');
  return (
    <SelectField
      label="Country"
      name="country"
      value={chosen}
      onChange={({ target }) => choose(target.value)}
      options={[['', 'Not set'], ...countries]}
    />
  );
}

const suggestedForNewShop = {
  name: '',
  country: navigator.language.split('-')[1],
  time_zone: browserTimeZone,
  notice_minutes: 60,
  horizon_days: 60,
  upcoming_max: 3,
  auto_confirm: true,
};

export function ShopDetails() {
  const shop = useShop();
  const isNew = !shop.is_set_up && shop.barbers.length === 0;
  const settings = { ...shop.settings, ...(isNew && suggestedForNewShop) };

  async function save(fields: FormValues): Promise<void> {
    const { name = '', address = '', phone = '', time_zone = '', currency = '' } = fields;
    const country = fields.country || undefined;
    const rules = {
      notice_minutes: Number(fields.notice_minutes),
      horizon_days: Number(fields.horizon_days) || null,
      upcoming_max: Number(fields.upcoming_max) || null,
      auto_confirm: 'auto_confirm' in fields,
    };
    await saveChange((resolution) =>
      bookingApi.saveSettings({
        ...resolution,
        name,
        address,
        phone,
        country,
        time_zone,
        currency,
        ...rules,
      }),
    );
    if (isNew) navigate('/shop/services');
  }

  return (
    <Form send={save} savedText="Saved.">
      <FormField label="Shop name" name="name" defaultValue={settings.name} />
      <FormField label="Address" name="address" required={false} defaultValue={settings.address} />
      <FormField label="Phone" name="phone" type="tel" required={false} defaultValue={settings.phone} />
      <CountryField country={settings.country} />
      <div className="pair">
        <TimeZoneField zone={settings.time_zone} />
        <SelectField
          label="Currency"
          name="currency"
          defaultValue={settings.currency}
          options={currencies}
        />
      </div>
      <BookingRules settings={settings} />
      <SubmitButton>Save shop</SubmitButton>
    </Form>
  );
}

function BookingRules({ settings }: Pick<Shop, 'settings'>) {
  return (
    <>
      <h2>Online booking</h2>
      <div className="pair">
        <FormField
          label="Notice (minutes)"
          name="notice_minutes"
          type="number"
          min={0}
          max={43_200}
          defaultValue={settings.notice_minutes}
          hint="How late a time can be booked."
        />
        <FormField
          label="Horizon (days)"
          name="horizon_days"
          type="number"
          min={1}
          max={3_650}
          required={false}
          defaultValue={settings.horizon_days ?? ''}
          hint="How far ahead. Empty: no limit."
        />
      </div>
      <FormField
        label="Upcoming appointments per customer"
        name="upcoming_max"
        type="number"
        min={1}
        max={100}
        required={false}
        defaultValue={settings.upcoming_max ?? ''}
        hint="Empty: 3 for guests, and any number for accounts."
      />
      <Checkbox name="auto_confirm" defaultChecked={settings.auto_confirm}>
        Confirm bookings automatically
      </Checkbox>
    </>
  );
}
