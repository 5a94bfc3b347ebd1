import { ApiError } from 'holdfast/client';
import { type ChangeEvent, useState } from 'react';
import type { Shop } from '../../contracts/shop.ts';
import type { Regular } from '../../contracts/visits.ts';
import { DialogButton } from '../actions.tsx';
import { navigate } from '../address.ts';
import { Form, FormField, type FormValues, SubmitButton } from '../form.tsx';
import { currentLanguage, richText, t } from '../language.ts';
import { PrivacyLink } from '../legal.tsx';
import { linkTo } from '../link.tsx';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { errorCodeOf } from '../session/problems.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop.tsx';
import { dayText, moneyText, servicesText } from '../shop-format.ts';
import type { BookingOutcome } from './outcome.tsx';
import { newRequestId } from './request-id.ts';

export interface BookerState {
  readonly regular: Regular | null;
  readonly reloadRegular: () => void;
  /** What has been typed, by the field's name. */
  readonly draft: Map<string, string>;
  readonly finish: (outcome: BookingOutcome) => void;
}

interface CheckoutProps {
  readonly choice: { readonly service_ids: number[]; readonly employee_id: number | undefined };
  readonly booker: BookerState;
}

/** Staff who try the booking page do so as guests. */
const hasAccount = (): boolean => sessionStore.value?.userType === 'customer';

const personIn = ({ phone, for_name }: FormValues) => ({
  phone,
  for_name: for_name?.trim() || undefined,
  language: currentLanguage(),
});

const guestIn = (fields: FormValues) => ({
  name: fields['guest.name'] ?? '',
  email: fields['guest.email'] ?? '',
});

export const AccountNeeded = () => (
  <p className="banner">
    {richText('To book online, <enter>sign in</enter> or <join>create an account</join>.', {
      enter: linkTo('/signin'),
      join: linkTo('/signup'),
    })}
  </p>
);

export function choiceText(shop: Shop, choice: CheckoutProps['choice']): string {
  const services = servicesText({
    services: shop.services.filter(({ id }) => choice.service_ids.includes(id)),
  });
  const barber = shop.barbers.find(({ id }) => id === choice.employee_id)?.name;
  return barber === undefined
    ? t('{services} with any barber', { services })
    : t('{services} with {barber}', { services, barber });
}

function priceText(shop: Shop, choice: CheckoutProps['choice']): string {
  const services = shop.services.filter(({ id }) => choice.service_ids.includes(id));
  if (services.length > 0) return moneyText(services.reduce((sum, { price }) => sum + price, 0));

  const prices = shop.barbers
    .filter(({ id }) => id === (choice.employee_id ?? id))
    .map(({ hours }) => hours.price);
  return [...new Set([Math.min(...prices), Math.max(...prices)])]
    .map((price) => moneyText(price))
    .join(' – ');
}

export function Checkout({
  choice,
  time,
  booker,
  close,
}: CheckoutProps & { readonly time: string; readonly close: () => void }) {
  const shop = useShop();
  const [requestId] = useState(newRequestId);
  const [isForOther, setForOther] = useState(false);
  const [isTimeLost, setTimeLost] = useState(false);
  if (!hasAccount() && shop.mail === 'off') return <AccountNeeded />;

  const { draft, finish } = booker;
  const regular = isForOther ? null : booker.regular;
  const hours = shop.settings.cutoff_hours ?? 0;

  async function book(fields: FormValues): Promise<void> {
    const wanted = {
      ...choice,
      starts_at: time,
      ...personIn(fields),
      note: fields.note,
      request_id: requestId,
    };
    if (hasAccount()) return navigate(`/visit/${(await bookingApi.reserve(wanted)).id}`);
    if (regular !== null)
      return finish({ kind: 'booked', visit: await anonymousBookingApi.reserveAsRegular(wanted) });

    const guest = guestIn(fields);
    const visit = await anonymousBookingApi.reserve({ ...wanted, guest });
    finish({
      kind: 'held',
      visit,
      email: guest.email,
      release: () => anonymousBookingApi.releaseHold({ ...wanted, guest }),
    });
  }

  function noteRefusal(error: unknown): never {
    setTimeLost(error instanceof ApiError && ['taken', 'closed'].includes(error.reason));
    if (errorCodeOf(error) === 'permission_denied') booker.reloadRegular();
    throw error;
  }

  return (
    <Form send={(fields) => book(fields).catch(noteRefusal)}>
      <p>
        {choiceText(shop, choice)} ·{' '}
        {richText('{price}, paid at the shop', { price: <b>{priceText(shop, choice)}</b> })}
      </p>
      {regular === null ? (
        <ContactFields draft={draft} />
      ) : (
        <div className="heading">
          <b>{t('For {name}', { name: regular.name })}</b>
          <button type="button" onClick={() => setForOther(true)}>
            {t('Another person')}
          </button>
        </div>
      )}
      {regular?.has_phone === false && <PhoneField draft={draft} />}
      <FormField label={t('Note for your barber (optional)')} {...keptIn(draft, 'note')} required={false} />
      {hours > 0 && (
        <small>
          {t(
            'You can change or cancel online until {hours, plural, one {# hour} other {# hours}} before.',
            { hours },
          )}
        </small>
      )}
      <PrivacyLink />
      <div className="stack next-step">
        <SubmitButton>{t('Book this time')}</SubmitButton>
        {isTimeLost && (
          <button type="button" onClick={close}>
            {t('Book another time')}
          </button>
        )}
      </div>
    </Form>
  );
}

export function JoinWaitingList({ choice, date, booker }: CheckoutProps & { readonly date: string }) {
  async function join(fields: FormValues): Promise<void> {
    const wanted = { ...choice, date, ...personIn(fields) };
    if (hasAccount()) {
      await bookingApi.joinWaitingList(wanted);
      return navigate('/appointments');
    }
    const guest = guestIn(fields);
    await anonymousBookingApi.joinWaitingList({ ...wanted, guest });
    booker.finish({ kind: 'waiting', email: guest.email });
  }

  return (
    <DialogButton
      label={t('Join the waiting list')}
      title={t('Waiting list for {day}', { day: dayText(date) })}
      className="main"
    >
      {() => (
        <Form send={join}>
          <p>{t('If a time becomes free, we offer it by mail to one person after another.')}</p>
          <ContactFields draft={booker.draft} />
          <PrivacyLink />
          <SubmitButton>{t('Put me on the list')}</SubmitButton>
        </Form>
      )}
    </DialogButton>
  );
}

const keptIn = (draft: BookerState['draft'], name: string) => ({
  name,
  defaultValue: draft.get(name),
  onChange: ({ target }: ChangeEvent<HTMLInputElement>) => draft.set(name, target.value),
});

/** The shop may have an account's number already, so there the server decides whether one is missing. */
function PhoneField({ draft }: Pick<BookerState, 'draft'>) {
  const isRequired = useShop().settings.phone_required === true;
  return (
    <FormField
      label={isRequired ? t('Phone') : t('Phone (optional)')}
      {...keptIn(draft, 'phone')}
      type="tel"
      autoComplete="tel"
      required={isRequired && !hasAccount()}
    />
  );
}

function ContactFields({ draft }: Pick<BookerState, 'draft'>) {
  return (
    <>
      {!hasAccount() && (
        <FormField
          label={t('Your name')}
          {...keptIn(draft, 'guest.name')}
          autoComplete="name"
          hint={t('If you book for your child, give their name.')}
        />
      )}
      {!hasAccount() && (
        <FormField label={t('Email')} {...keptIn(draft, 'guest.email')} type="email" autoComplete="email" />
      )}
      {hasAccount() && (
        <FormField
          label={t('For another person (optional)')}
          {...keptIn(draft, 'for_name')}
          required={false}
          hint={t('Their name, if you book for your child, for example.')}
        />
      )}
      <PhoneField draft={draft} />
    </>
  );
}
