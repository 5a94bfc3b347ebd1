import { useState } from 'react';
import type { StaffMember } from '../../contracts/access.ts';
import type { Service } from '../../contracts/shop.ts';
import { ActionButton, ConfirmButton, DialogButton } from '../actions.tsx';
import { Checkbox, Form, FormField, type FormValues, PriceField, SubmitButton } from '../form.tsx';
import { t } from '../language.ts';
import { EmptyStateNotice, LoadingPlaceholder } from '../notice.tsx';
import { authenApi, bookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop.tsx';
import { moneyText } from '../shop-format.ts';
import { readTypedPrice } from '../typed-price.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { saveChange } from './collisions.tsx';

export function ShopServices() {
  const { services } = useShop();
  const loaded = useAsyncValue(authenApi.team);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const staff = loaded.value.staff.filter((member) => !member.has_left);
  const namesOf = (ids: Service['barber_ids']): string =>
    ids === null
      ? t('Every barber')
      : staff
          .filter(({ id }) => ids.includes(id))
          .map(({ name }) => name)
          .join(', ') || t('Nobody');
  return (
    <>
      <div className="heading">
        <h2>{t('Services')}</h2>
        <DialogButton label={t('Add service')} title={t('Add service')} className="main">
          {(close) => <ServiceForm staff={staff} saved={close} />}
        </DialogButton>
      </div>
      {services.length === 0 && (
        <EmptyStateNotice>{t('Add what customers can book, such as a haircut.')}</EmptyStateNotice>
      )}
      <ul className="rows">
        {services.map((service, index) => (
          <li key={service.id}>
            <p>
              <b>
                {service.name} · {moneyText(service.price)}
              </b>
              <br />
              <small>
                {durationText(service)} · {namesOf(service.barber_ids)}
              </small>
            </p>
            <div className="buttons">
              <DialogButton label={t('Edit')} title={service.name}>
                {(close) => <ServiceForm service={service} staff={staff} saved={close} />}
              </DialogButton>
              <ConfirmButton
                label={t('Remove')}
                yes={t('Yes, remove')}
                run={() =>
                  saveChange((resolution) => bookingApi.removeService({ ...resolution, id: service.id }))
                }
              >
                {t('{name} can no longer be booked. Past visits keep it.', { name: service.name })}
              </ConfirmButton>
              {index > 0 && (
                <ActionButton run={() => moveUp(services, service)}>{t('Move up')}</ActionButton>
              )}
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

const durationText = ({ minutes, cleanup_minutes: cleanup }: Service): string =>
  cleanup > 0
    ? t('{minutes} min + {cleanup} min clean-up', { minutes, cleanup })
    : t('{minutes} min', { minutes });

function moveUp(services: readonly Service[], service: Service): Promise<void> {
  const ordered = services
    .filter((each) => each !== service)
    .toSpliced(services.indexOf(service) - 1, 0, service);
  return bookingApi.orderServices({ ids: ordered.map(({ id }) => id) }).then(reloadShop);
}

interface ServiceFormProps {
  readonly service?: Service;
  readonly staff: readonly StaffMember[];
  readonly saved: () => void;
}

function ServiceForm({ service, staff, saved }: ServiceFormProps) {
  const { settings } = useShop();
  const [isForAll, setForAll] = useState(service?.barber_ids == null);

  async function save(fields: FormValues): Promise<void> {
    const given = {
      id: service?.id,
      name: fields.name ?? '',
      description: fields.description,
      minutes: Number(fields.minutes),
      cleanup_minutes: Number(fields.cleanup_minutes),
      price: readTypedPrice(fields.price),
      barber_ids: isForAll ? null : staff.map(({ id }) => id).filter((id) => id in fields),
    };
    await saveChange((resolution) => bookingApi.saveService({ ...resolution, ...given }));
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
      <SubmitButton>{t('Save service')}</SubmitButton>
    </Form>
  );
}
