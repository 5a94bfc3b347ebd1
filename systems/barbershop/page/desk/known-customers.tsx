import { useCallback } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';

interface KnownCustomersProps {
  readonly text: string;
  readonly exceptId?: number;
  readonly pick: (customer: Customer) => void;
}

/** Offers the first customers who match a typed text. */
export function KnownCustomers({ text, exceptId, pick }: KnownCustomersProps) {
  const { value: matches = [] } = useAsyncValue(
    useCallback(async () => (text.trim().length < 2 ? [] : bookingApi.customers({ text })), [text]),
  );
  const offered = matches.filter(({ id }) => id !== exceptId).slice(0, limits.suggestionsMax);

  return offered.map((each) => (
    <button key={each.id} type="button" className="entry" onClick={() => pick(each)}>
      <b>{t('Use {name}', { name: each.name })}</b>{' '}
      <span>{[each.phone, each.email, each.is_blocked && t('Blocked')].filter(Boolean).join(' · ')}</span>
    </button>
  ));
}
