import type { Customer } from '../../contracts/desk.ts';
import type { PhoneCall } from '../../contracts/visits.ts';
import { t } from '../foundation/language.ts';
import { useShop } from './shop.tsx';
import { whenText } from './shop-format.ts';

/** The field is free text, so the link dials its first number. The 0 in `+44 (0)20` is not dialled. */
export function PhoneLink({ phone }: { readonly phone: string }) {
  const number = /\+?\d[\d\s()./\p{Dash}]*\d/u.exec(phone.replace(/(?<=\d\s*)\(0\)/, ''))?.[0];
  return number === undefined ? (
    phone
  ) : (
    <a className="phone" href={`tel:${number.replace(/[^+\d]/g, '')}`}>
      {phone}
    </a>
  );
}

export function CustomerContact({ customer: { phone, email } }: { readonly customer: Customer }) {
  if (phone === '') return email ?? t('No contact details');
  return (
    <>
      <PhoneLink phone={phone} />
      {email && ` · ${email}`}
    </>
  );
}

export function ShopContact() {
  const { name, address, phone } = useShop().settings;
  return (
    <>
      {[name, address].filter(Boolean).join(' · ')}
      {phone && ' · '}
      <PhoneLink phone={phone} />
    </>
  );
}

export function PhoneCallList({ calls }: { readonly calls: readonly PhoneCall[] }) {
  return (
    <ul className="rows">
      {calls.map(({ id, customer, phone, starts_at: startsAt }) => (
        <li key={id}>
          <p>
            <b>{customer}</b>
            <br />
            <small>{whenText(startsAt)}</small>
          </p>
          {phone === '' ? t('No phone number') : <PhoneLink phone={phone} />}
        </li>
      ))}
    </ul>
  );
}
