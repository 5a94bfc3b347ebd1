import { useCallback } from 'react';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { shortWhenText } from '../shop/shop-format.ts';

/** Undefined while it is unknown, and null if there is none soon. */
type NextStart = string | null | undefined;

/** Returns a lookup of the next free time of a barber, or of any. `serviceIds` must be a stable array. */
export function useNextTimes(serviceIds?: number[]): (barberId?: number) => NextStart {
  const { value: times } = useAsyncValue(
    useCallback(() => anonymousBookingApi.nextTimes({ service_ids: serviceIds }), [serviceIds]),
  );

  return (barberId) => {
    if (times === undefined) return undefined;
    const own = times.filter((each) => barberId === undefined || each.employee_id === barberId);
    return own.flatMap((each) => each.starts_at ?? []).sort()[0] ?? null;
  };
}

/** It keeps its line while the time loads. */
export function NextTime({ start }: { readonly start: NextStart }) {
  return (
    <small className="next-time">
      {start === null && t('No free times')}
      {start && (
        <time dateTime={start}>
          <span className="aside">{t('Next free time')} </span>
          {shortWhenText(start)}
        </time>
      )}
    </small>
  );
}
