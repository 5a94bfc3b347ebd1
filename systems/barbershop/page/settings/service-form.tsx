import { useId, useState } from 'react';
import type { StaffMember } from '../../contracts/access.ts';
import { type ServiceColour, serviceColours } from '../../contracts/services.ts';
import type { Service } from '../../contracts/shop.ts';
import { translatable } from '../../languages/source.ts';
import { Checkbox, Form, FormField, type FormValues, PriceField, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { readTypedPrice } from '../foundation/typed-price.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { saveChange } from './collisions.tsx';
import { useEdits } from './use-edits.ts';

interface ServiceFormProps {
  readonly service?: Service;
  readonly staff: readonly StaffMember[];
  readonly saved: () => void;
}

type BarberTerms = Service['barber_terms'][number];

type SentService = Parameters<typeof bookingApi.saveService>[0];

/** What the form edits. Each barber's tick and terms are fields of their own, by the barber's id. */
type ServiceFields = Omit<SentService, 'barber_ids' | 'barber_terms'> & {
  /** Null if every barber offers the service. */
  readonly ticks: Readonly<Record<number, boolean>> | null;
  readonly terms: Readonly<Record<number, BarberTerms>>;
};

function fieldsOf(
  { barber_ids: ids, barber_terms: own, ...service }: Service,
  staff: readonly StaffMember[],
): ServiceFields {
  const usual = staff.map(({ id }) => ({ employee_id: id, minutes: null, price: null }));
  return { ...service, ticks: ids && ticksOf(ids, staff), terms: byBarber([...usual, ...own]) };
}

const requestOf = ({ ticks, terms, ...service }: ServiceFields): SentService => ({
  ...service,
  barber_ids: ticks && Object.entries(ticks).flatMap(([id, isTicked]) => (isTicked ? Number(id) : [])),
  barber_terms: Object.values(terms),
});

const ticksOf = (ids: readonly number[], staff: readonly StaffMember[]): ServiceFields['ticks'] =>
  Object.fromEntries([...staff.map(({ id }) => [id, false]), ...ids.map((id) => [id, true])]);

const byBarber = (terms: readonly BarberTerms[]): ServiceFields['terms'] =>
  Object.fromEntries(terms.map((each) => [each.employee_id, each]));

function serviceIn(fields: FormValues, staff: readonly StaffMember[], isForAll: boolean): ServiceFields {
  return {
    name: fields.name ?? '',
    description: fields.description,
    group: fields.group,
    colour: serviceColours.find((colour) => colour === fields.colour),
    terms: byBarber(staff.map(({ id }) => barberTermsIn(fields, id))),
    minutes: Number(fields.minutes),
    cleanup_minutes: Number(fields.cleanup_minutes),
    price: readTypedPrice(fields.price),
    ticks: isForAll ? null : Object.fromEntries(staff.map(({ id }) => [id, id in fields])),
  };
}

export function ServiceForm({ service: present, staff, saved }: ServiceFormProps) {
  const { settings } = useShop();
  const [service] = useState(present);
  const [isForAll, setForAll] = useState(service?.barber_ids == null);
  const edits = useEdits(service && fieldsOf(service, staff), async () => {
    const stored = (await anonymousBookingApi.shop()).services.find(({ id }) => id === service?.id);
    return stored && fieldsOf(stored, staff);
  });

  async function save(fields: FormValues): Promise<void> {
    await edits.save(serviceIn(fields, staff, isForAll), (merged, revision) => {
      const request = { ...requestOf(merged), id: service?.id, revision };
      return saveChange((resolution) => bookingApi.saveService({ ...resolution, ...request }));
    });
    saved();
  }

  return (
    <Form send={save}>
      <FormField label={t('Name')} name="name" defaultValue={service?.name} />
      <FormField
        label={t('Description (optional)')}
        name="description"
        required={false}
        defaultValue={service?.description}
      />
      <GroupField group={service?.group} />
      <ColourField chosen={service?.colour} />
      <div className="pair">
        <FormField
          label={t('Duration (min)')}
          name="minutes"
          type="number"
          min={1}
          max={480}
          defaultValue={service?.minutes ?? 30}
        />
        <FormField
          label={t('Clean-up (min)')}
          name="cleanup_minutes"
          type="number"
          min={0}
          max={120}
          defaultValue={service?.cleanup_minutes ?? 0}
        />
      </div>
      <PriceField
        currency={settings.currency}
        defaultValue={service?.price}
        hint={t('Existing bookings keep their price and length.')}
      />
      <Checkbox checked={isForAll} onChange={({ target }) => setForAll(target.checked)}>
        {t('Every barber offers it')}
      </Checkbox>
      {!isForAll &&
        staff.map(({ id, name }) => (
          <Checkbox key={id} name={`${id}`} defaultChecked={service?.barber_ids?.includes(id)}>
            {name}
          </Checkbox>
        ))}
      <BarberTermsFields staff={staff} terms={service?.barber_terms ?? []} />
      <SubmitButton>{t('Save service')}</SubmitButton>
    </Form>
  );
}

const colourNames: Readonly<Record<ServiceColour, string>> = {
  blue: translatable('Blue'),
  orange: translatable('Orange'),
  green: translatable('Green'),
  purple: translatable('Purple'),
  yellow: translatable('Yellow'),
  pink: translatable('Pink'),
  teal: translatable('Teal'),
  grey: translatable('Grey'),
};

/** A new service starts with a colour that no other has, while one is left. */
function ColourField({ chosen }: { readonly chosen: ServiceColour | undefined }) {
  const used = useShop().services.map(({ colour }) => colour);
  const initial = chosen ?? serviceColours.find((colour) => !used.includes(colour));
  return (
    <fieldset className="swatches">
      <legend className="caption">{t('Colour in the calendar')}</legend>
      <div>
        {serviceColours.map((colour) => (
          <label key={colour} className="check" data-colour={colour}>
            <input type="radio" name="colour" value={colour} defaultChecked={colour === initial} />
            {t(colourNames[colour])}
          </label>
        ))}
      </div>
    </fieldset>
  );
}

function GroupField({ group }: { readonly group: string | undefined }) {
  const listId = useId();
  const known = new Set(useShop().services.map((service) => service.group));
  return (
    <>
      <FormField
        label={t('Group (optional)')}
        name="group"
        list={listId}
        required={false}
        defaultValue={group}
        hint={t('A heading on the booking page, such as Hair or Beard.')}
      />
      <datalist id={listId}>
        {[...known].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}

function BarberTermsFields({
  staff,
  terms,
}: Pick<ServiceFormProps, 'staff'> & { readonly terms: Service['barber_terms'] }) {
  const { currency } = useShop().settings;
  const [isOn, setOn] = useState(terms.length > 0);
  return (
    <>
      <Checkbox checked={isOn} onChange={({ target }) => setOn(target.checked)}>
        {t('Own prices and durations')}
      </Checkbox>
      {isOn &&
        staff.map(({ id, name }) => {
          const own = terms.find((each) => each.employee_id === id);
          return (
            <fieldset key={id} className="pair">
              <legend className="caption">{name}</legend>
              <FormField
                label={t('Duration (min)')}
                name={`minutes-${id}`}
                type="number"
                min={1}
                max={480}
                required={false}
                placeholder={t('As above')}
                defaultValue={own?.minutes ?? ''}
              />
              <PriceField
                currency={currency}
                name={`price-${id}`}
                required={false}
                placeholder={t('As above')}
                defaultValue={own?.price ?? ''}
              />
            </fieldset>
          );
        })}
    </>
  );
}

function barberTermsIn(fields: FormValues, barberId: number): BarberTerms {
  const priceField = `price-${barberId}`;
  return {
    employee_id: barberId,
    minutes: Number(fields[`minutes-${barberId}`]) || null,
    price: fields[priceField]?.trim() ? readTypedPrice(fields[priceField], priceField) : null,
  };
}
