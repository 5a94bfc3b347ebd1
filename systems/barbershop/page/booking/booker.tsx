import type { ChangeEvent } from 'react';
import type { BookingRequest, Regular, Visit } from '../../contracts/visits.ts';
import { FormField, type FormValues } from '../controls/form.tsx';
import { linkTo } from '../controls/link.tsx';
import { currentLanguage, currentLocale, richText, t } from '../foundation/language.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop/shop.tsx';
import type { BookingOutcome } from './outcome.tsx';

/** Who books, and what they have typed. */
export interface BookerState {
  readonly regular: Regular | null;
  readonly reloadRegular: () => void;
  /** What has been typed, by the field's name. */
  readonly draft: Map<string, string>;
  readonly finish: (outcome: BookingOutcome) => void;
  /** Sends a request with those whose holds it replaces: the shop releases them only if it succeeds. */
  readonly replaceHold: (
    request: BookingRequest,
    send: (replacing: BookingRequest & { replaces: BookingRequest[] }) => Promise<Visit>,
  ) => Promise<Visit>;
  /** Releases the time that this tab holds, if any. */
  readonly release: () => Promise<void>;
}

export interface BookerProps {
  readonly booker: BookerState;
}

/** Staff who try the booking page do so as guests. */
export const hasAccount = (): boolean => sessionStore.value?.userType === 'customer';

export const personIn = ({ phone, for_name }: FormValues) => ({
  phone,
  for_name: for_name?.trim() || undefined,
  language: currentLanguage(),
  locale: currentLocale(),
});

export const guestIn = (fields: FormValues) => ({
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

export const keptIn = (draft: BookerState['draft'], name: string) => ({
  name,
  defaultValue: draft.get(name),
  onChange: ({ target }: ChangeEvent<HTMLInputElement>) => draft.set(name, target.value),
});

/** The shop may have an account's number already, so there the server decides whether one is missing. */
export function PhoneField({ draft }: Pick<BookerState, 'draft'>) {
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

export function ContactFields({ draft }: Pick<BookerState, 'draft'>) {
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
