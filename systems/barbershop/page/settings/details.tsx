import countryToCurrency from 'country-to-currency';
import { useState } from 'react';
import type { Shop, ShopSettings } from '../../contracts/shop.ts';
import { sourceLanguage } from '../../languages/source.ts';
import {
  Checkbox,
  Form,
  FormField,
  type FormValues,
  SelectField,
  SubmitButton,
} from '../controls/form.tsx';
import { navigate } from '../foundation/address.ts';
import { currentLanguage, currentLocale, languageOptions, t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { saveChange } from './collisions.tsx';
import { useEdits } from './use-edits.ts';

export const browserTimeZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

function currencyOptions(): [string, string][] {
  const names = new Intl.DisplayNames(currentLocale(), { type: 'currency' });
  return Intl.supportedValuesOf('currency').map((code) => [code, `${code} – ${names.of(code)}`]);
}

export function TimeZoneField({ zone }: { readonly zone: string }) {
  const zones = [...new Set([...Intl.supportedValuesOf('timeZone'), 'UTC', zone])];
  return (
    <SelectField
      label={t('Time zone')}
      name="time_zone"
      defaultValue={zone}
      options={zones.map((each) => [each, each.replaceAll('_', ' ')])}
    />
  );
}

async function loadCountries(): Promise<string[]> {
  const { getCountries } = await import('libphonenumber-js');
  return getCountries();
}

function CountryField({
  chosen,
  choose,
}: {
  readonly chosen: string;
  readonly choose: (code: string) => void;
}) {
  const names = new Intl.DisplayNames(currentLocale(), { type: 'region' });
  const countries = (useAsyncValue(loadCountries).value ?? [])
    .map((code) => [code, names.of(code) ?? code] as const)
    .sort(([, one], [, other]) => one.localeCompare(other));
  return (
    <SelectField
      label={t('Country')}
      name="country"
      value={chosen}
      onChange={({ target }) => choose(target.value)}
      options={[['', t('Not set')], ...countries]}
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

/** The settings as the form shows them, with a value for each that a shop may have left out. */
const fieldsOf = ({ settings, is_set_up: isSetUp, mode }: Shop): ShopSettings => ({
  language: sourceLanguage,
  phone_required: false,
  verified_email_required: false,
  rating_mails: true,
  books_locked: !isSetUp && mode === 'managed',
  cutoff_hours: 0,
  ...settings,
});

async function loadSettings(): Promise<ShopSettings | undefined> {
  const shop = await anonymousBookingApi.shop();
  return shop.is_set_up ? fieldsOf(shop) : undefined;
}

function settingsIn(fields: FormValues): ShopSettings {
  const { name = '', address = '', phone = '', time_zone = '', currency = '', language } = fields;
  return {
    name,
    address,
    phone,
    country: fields.country || undefined,
    time_zone,
    currency,
    language,
    notice_minutes: Number(fields.notice_minutes),
    horizon_days: Number(fields.horizon_days) || null,
    upcoming_max: Number(fields.upcoming_max) || null,
    auto_confirm: 'auto_confirm' in fields,
    phone_required: 'phone_required' in fields,
    verified_email_required: 'verified_email_required' in fields,
    rating_mails: 'rating_mails' in fields,
    books_locked: 'books_locked' in fields,
    cutoff_hours: Number(fields.cutoff_hours),
  };
}

export function ShopDetails() {
  const shop = useShop();
  const isNew = !shop.is_set_up && shop.barbers.length === 0;
  const suggested = {
    ...suggestedForNewShop,
    language: currentLanguage(),
    // Without mail nobody could confirm an address, and so nobody could book.
    verified_email_required: shop.mail !== 'off',
  };
  const edits = useEdits({ ...fieldsOf(shop), ...(isNew && suggested) }, loadSettings);

  async function save(fields: FormValues): Promise<void> {
    await edits.save(settingsIn(fields), (settings, revision) =>
      saveChange((resolution) => bookingApi.saveSettings({ ...resolution, ...settings, revision })),
    );
    if (isNew) navigate('/shop/services');
  }

  return (
    <Form send={save} savedText={t('Saved.')}>
      <ShopFields key={edits.version} settings={edits.shown} isNew={isNew} />
      <SubmitButton>{t('Save shop')}</SubmitButton>
    </Form>
  );
}

/** Undefined if the browser does not know the country's currency, and so cannot offer it. */
function currencyOf(country: string): string | undefined {
  const codes: Readonly<Record<string, string>> = countryToCurrency;
  return Intl.supportedValuesOf('currency').find((code) => code === codes[country]);
}

function ShopFields({ settings, isNew }: Pick<Shop, 'settings'> & { readonly isNew: boolean }) {
  const [country, setCountry] = useState(settings.country ?? '');
  const [chosenCurrency, chooseCurrency] = useState<string>();
  const proposedCurrency = isNew ? currencyOf(country) : undefined;

  return (
    <>
      <FormField label={t('Shop name')} name="name" defaultValue={settings.name} />
      <FormField label={t('Address')} name="address" required={false} defaultValue={settings.address} />
      <FormField
        label={t('Phone')}
        name="phone"
        type="tel"
        required={false}
        defaultValue={settings.phone}
      />
      <div className="pair">
        <CountryField chosen={country} choose={setCountry} />
        <SelectField
          label={t('Default language')}
          name="language"
          defaultValue={settings.language}
          options={languageOptions}
        />
      </div>
      <div className="pair">
        <TimeZoneField zone={settings.time_zone} />
        <SelectField
          label={t('Currency')}
          name="currency"
          value={chosenCurrency ?? proposedCurrency ?? settings.currency}
          onChange={({ target }) => chooseCurrency(target.value)}
          options={currencyOptions()}
        />
      </div>
      <Checkbox name="books_locked" defaultChecked={settings.books_locked}>
        {t('Only owners change finished visits of earlier days')}
      </Checkbox>
      <BookingRules settings={settings} />
    </>
  );
}

function BookingRules({ settings }: Pick<Shop, 'settings'>) {
  return (
    <>
      <h2>{t('Online booking')}</h2>
      <div className="pair">
        <FormField
          label={t('Notice (minutes)')}
          name="notice_minutes"
          type="number"
          min={0}
          max={43_200}
          defaultValue={settings.notice_minutes}
          hint={t('How late a time can be booked.')}
        />
        <FormField
          label={t('Horizon (days)')}
          name="horizon_days"
          type="number"
          min={1}
          max={3_650}
          required={false}
          defaultValue={settings.horizon_days ?? ''}
          hint={t('How far ahead. Empty: no limit.')}
        />
      </div>
      <FormField
        label={t('Upcoming appointments per customer')}
        name="upcoming_max"
        type="number"
        min={1}
        max={100}
        required={false}
        defaultValue={settings.upcoming_max ?? ''}
        hint={t('Empty: 3 for guests, and any number for accounts.')}
      />
      <FormField
        label={t('Cut-off for changes (hours)')}
        name="cutoff_hours"
        type="number"
        min={0}
        max={720}
        required={false}
        defaultValue={settings.cutoff_hours || ''}
        hint={t('Closer to the start, customers must call to move or cancel. Empty: none.')}
      />
      <Checkbox name="phone_required" defaultChecked={settings.phone_required}>
        {t('Require a phone number')}
      </Checkbox>
      <Checkbox name="verified_email_required" defaultChecked={settings.verified_email_required}>
        {t('Require a confirmed email address (needs mail)')}
      </Checkbox>
      <Checkbox name="auto_confirm" defaultChecked={settings.auto_confirm}>
        {t('Confirm bookings automatically')}
      </Checkbox>
      <Checkbox name="rating_mails" defaultChecked={settings.rating_mails}>
        {t('Ask for a rating by mail after each visit')}
      </Checkbox>
    </>
  );
}
