import { type ReactNode, useCallback, useMemo, useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { FormField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop/shop.tsx';
import { inShop, shopNow } from '../shop/shop-time.ts';
import { servicesWithIds } from '../shop/terms.ts';
import { ServiceChoice } from './choices.tsx';
import { KnownCustomers } from './known-customers.tsx';
import { type LocalTime, localTimeOf, PlacementForm, useBarberChoice } from './placement-form.tsx';
import { useBookingSender } from './use-booking-sender.tsx';

interface NewBookingProps {
  readonly date: string;
  readonly barberId?: number;
  readonly startsAt?: string;
  readonly customer?: Customer;
  /** The visit whose services and barber are proposed. */
  readonly like?: Visit | undefined;
  readonly done: () => void;
}

/** A booking by phone, or a walk-in. Its time is preset to now, and a repeat visit's to the next free one. */
export function NewBookingForm({
  date,
  barberId: wantedId,
  startsAt,
  customer,
  like,
  done,
}: NewBookingProps) {
  const shop = useShop();
  const bookedIds = like?.services.map(({ id }) => id) ?? [];
  const [serviceIds, setServiceIds] = useState(() => servicesWithIds(shop, bookedIds).map(({ id }) => id));
  const [known, setKnown] = useState(customer);
  const [barberId, chooseBarber] = useBarberChoice(
    wantedId ?? like?.employee_id ?? sessionStore.value?.userId,
  );
  const order = useMemo(() => ({ service_ids: serviceIds }), [serviceIds]);

  const isRepeat = like !== undefined;
  const nextFree = useNextFreeTime(isRepeat ? order : undefined, barberId);
  const { time } = localTimeOf(startsAt ? inShop(startsAt) : shopNow());
  const [preset] = useState({ date, time: isRepeat ? '' : time });
  const [chosen, chooseTime] = useState<LocalTime>();
  const { send, question, withdrawQuestion } = useBookingSender(serviceIds, known, done);
  const [foldsServices] = useState(serviceIds.length > 0);
  const serviceChoice = <ServiceChoice chosen={serviceIds} choose={setServiceIds} />;

  return (
    <PlacementForm
      action={t('Add booking')}
      {...{ order, barberId, chooseBarber, chooseTime, send }}
      when={chosen ?? nextFree ?? preset}
      warning={question}
      lastField={
        <FormField label={t('Note (optional; the customer sees it)')} name="note" required={false} />
      }
    >
      {known === undefined ? (
        <NewCustomerFields pick={setKnown} changed={withdrawQuestion} />
      ) : (
        <div className="heading">
          <p>
            <b>{known.name}</b> {known.phone}
          </p>
          <button type="button" onClick={() => setKnown(undefined)}>
            {t('Another person')}
          </button>
        </div>
      )}
      {foldsServices ? <FoldedServices ids={serviceIds}>{serviceChoice}</FoldedServices> : serviceChoice}
    </PlacementForm>
  );
}

/** Without an order it looks for none. */
function useNextFreeTime(
  order: { service_ids: number[] } | undefined,
  barberId: number,
): LocalTime | undefined {
  const load = useCallback(
    async () => order && bookingApi.deskNextTime({ ...order, employee_id: barberId }),
    [order, barberId],
  );
  const { value, hasFailed } = useAsyncValue(load);
  return value?.starts_at && !hasFailed ? localTimeOf(inShop(value.starts_at)) : undefined;
}

/** Services that are already chosen take one line, which keeps the date and the time in view. */
function FoldedServices({ ids, children }: { readonly ids: number[]; readonly children: ReactNode }) {
  const services = servicesWithIds(useShop(), ids);
  return (
    <details className="folded">
      <summary>
        <b>{t('Services')}</b> {services.map(({ name }) => name).join(' + ')}
      </summary>
      {children}
    </details>
  );
}

interface NewCustomerFieldsProps {
  readonly pick: (customer: Customer) => void;
  /** Says that the fields may now mean another person. */
  readonly changed: () => void;
}

function NewCustomerFields({ pick, changed }: NewCustomerFieldsProps) {
  const [name, setName] = useState('');
  const [phone, setPhone] = useState('');
  return (
    <>
      <FormField
        label={t('Customer')}
        name="customer.name"
        placeholder={t('Walk-in')}
        required={false}
        autoComplete="off"
        onChange={({ target }) => setName(target.value)}
        onInput={changed}
      />
      <KnownCustomers text={name} pick={pick} />
      <div className="pair">
        <FormField
          label={t('Phone (optional)')}
          name="customer.phone"
          type="tel"
          onChange={({ target }) => setPhone(target.value)}
          required={false}
          autoComplete="off"
        />
        <FormField
          label={t('Email (optional)')}
          name="customer.email"
          type="email"
          onInput={changed}
          required={false}
          autoComplete="off"
        />
      </div>
      <KnownCustomers text={phone.length < limits.phoneLengthMin ? '' : phone} pick={pick} />
    </>
  );
}
