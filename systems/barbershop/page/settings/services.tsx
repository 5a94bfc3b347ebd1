import { useState } from 'react';
import type { StaffMember } from '../../contracts/access.ts';
import type { Service } from '../../contracts/shop.ts';
import { ConfirmButton, DialogButton } from '../actions.tsx';
import { Checkbox, Form, FormField, type FormValues, PriceField, SubmitButton } from '../form.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../notice.tsx';
import { authenApi, bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { moneyText } from '../shop-format.ts';
import { readTypedPrice } from '../typed-price.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { saveChange } from './collisions.tsx';

export function ShopServices() {
  const { services } = useShop();
  const loaded = useAsyncValue(authenApi.team);
  if (loaded.value === undefined) return <LoadingPlaceholder what="the services" loaded={loaded} />;

  const staff = loaded.value.staff.filter((member) => !member.has_left);
  const namesOf = (ids: Service['barber_ids']): string =>
    ids === null
      ? 'Every barber'
      : staff
          .filter(({ id }) => ids.includes(id))
          .map(({ name }) => name)
          .join(', ') || 'Nobody';
  return (
    <>
      <div className="heading">
        <h2>Services</h2>
        <DialogButton label="Add service" title="Add service" className="main">
          {(close) => <ServiceForm staff={staff} saved={close} />}
        </DialogButton>
      </div>
      {services.length === 0 && (
        <EmptyStateNotice>Add what customers can book, such as a haircut.</EmptyStateNotice>
      )}
      <ul className="rows">
        {services.map((service) => (
          <li key={service.id}>
            <p>
              <b>
                {service.name} · {moneyText(service.price)}
              </b>
              <br />
              <small>
                {service.minutes} min
                {service.cleanup_minutes > 0 && ` + ${service.cleanup_minutes} min clean-up`} ·{' '}
                {namesOf(service.barber_ids)}
              </small>
            </p>
            <div className="buttons">
              <DialogButton label="Edit" title={service.name}>
                {(close) => <ServiceForm service={service} staff={staff} saved={close} />}
              </DialogButton>
              <ConfirmButton
                label="Remove"
                run={() =>
                  saveChange((resolution) => bookingApi.removeService({ ...resolution, id: service.id }))
                }
              >
                {service.name} can no longer be booked. Past visits keep it.
              </ConfirmButton>
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

function ServiceForm({
  service,
  staff,
  saved,
}: {
  readonly service?: Service;
  readonly staff: readonly StaffMember[];
  readonly saved: () => void;
}) {
  const { settings } = useShop();
  const [isForAll, setForAll] = useState(service?.barber_ids == null);

  async function save(fields: FormValues): Promise<void> {
    const given = {
      id: service?.id,
      name: fields.name ?? '',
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
      <FormField label="Name" name="name" defaultValue={service?.name} />
      <div className="pair">
        <FormField
          label="Duration (min)"
          name="minutes"
          type="number"
          min={1}
          max={480}
          defaultValue={service?.minutes ?? 30}
        />
        <FormField
          label="Clean-up (min)"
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
        hint="Existing bookings keep their price and length."
      />
      <Checkbox checked={isForAll} onChange={({ target }) => setForAll(target.checked)}>
        Every barber offers it
      </Checkbox>
      {!isForAll &&
        staff.map(({ id, name }) => (
          <Checkbox key={id} name={`${id}`} defaultChecked={service?.barber_ids?.includes(id)}>
            {name}
          </Checkbox>
        ))}
      <SubmitButton>Save service</SubmitButton>
    </Form>
  );
}
