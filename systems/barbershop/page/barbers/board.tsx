import type { ReactNode } from 'react';
import type { Barber as Employee } from '../../contracts/authen.ts';
import { EmptyStateNotice, LoadFailureNotice } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { type AsyncValueState, useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousAuthenApi, anonymousBookingApi } from '../session/clients.ts';
import { StarRating } from '../shop/stars.tsx';

/** An owner who cuts hair is listed too. In an open shop, a chat with them starts only with a booking. */
export type Barber = Employee & { readonly needsBookingToChat?: boolean };

/** Lists the barbers, best rated first. It needs no sign-in. */
export async function listBarbers(): Promise<readonly Barber[]> {
  const [employees, shop] = await Promise.all([
    anonymousAuthenApi.barbers({}),
    anonymousBookingApi.shop().catch(() => undefined),
  ]);
  const owners = (shop?.barbers ?? [])
    .filter(({ id }) => !employees.some((each) => each.id === id))
    .map(({ id, name, rating }) => ({
      id,
      first_name: name,
      last_name: '',
      rating,
      needsBookingToChat: shop?.mode === 'open',
    }));
  return [...employees, ...owners].toSorted((one, other) => Number(other.rating) - Number(one.rating));
}

/** Lists the barbers with their ratings. */
export function BarberRatings() {
  return (
    <section className="board">
      <h2>{t('Our barbers')}</h2>
      <BarberList barbers={useAsyncValue(listBarbers)} />
    </section>
  );
}

interface BarberListProps {
  readonly barbers: AsyncValueState<readonly Barber[]>;
  /** Renders the actions for a barber. */
  readonly actions?: (barber: Barber) => ReactNode;
}

export function BarberList({ barbers: { value, hasFailed, reload }, actions }: BarberListProps) {
  if (value === undefined) {
    if (!hasFailed) return <EmptyStateNotice waits>{t('Looking who is in …')}</EmptyStateNotice>;
    return (
      <LoadFailureNotice retry={reload}>
        {t('The list of barbers cannot be loaded right now.')}
      </LoadFailureNotice>
    );
  }
  if (value.length === 0) return <EmptyStateNotice>{t('No barber has signed up yet.')}</EmptyStateNotice>;
  return (
    <ul className="barbers">
      {value.map((barber) => (
        <li key={barber.id}>
          <span className="line">
            <span className="name">
              {barber.first_name} {barber.last_name}
            </span>
            <span className="dots" />
            <StarRating rating={barber.rating} />
          </span>
          {actions?.(barber)}
        </li>
      ))}
    </ul>
  );
}
