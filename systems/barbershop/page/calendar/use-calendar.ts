import { useCallback, useEffect, useEffectEvent } from 'react';
import type { Calendar } from '../../contracts/desk.ts';
import { limits } from '../foundation/limits.ts';
import { type AsyncValue, useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi, patientBookingApi } from '../session/clients.ts';

/** Loads some days of the calendar, and again whenever they may have changed. */
export function useLiveCalendar(
  from: string,
  days: number,
): AsyncValue<Calendar & { from: string; days: number }> {
  const loaded = useAsyncValue(
    useCallback(async () => ({ ...(await bookingApi.calendar({ from, days })), from, days }), [from, days]),
  );
  const reload = useEffectEvent(loaded.reload);

  useEffect(() => {
    let following = new AbortController();
    // A hidden tab gives up its connection, of which a browser has only six for all tabs.
    const restart = (): void => {
      following.abort();
      following = new AbortController();
      if (document.visibilityState === 'visible') void follow(following.signal, () => reload());
    };
    restart();
    document.addEventListener('visibilitychange', restart);
    return () => {
      following.abort();
      document.removeEventListener('visibilitychange', restart);
    };
  }, []);
  return loaded;
}

async function follow(signal: AbortSignal, reload: () => void): Promise<void> {
  while (!signal.aborted) {
    try {
      for await (const _ of patientBookingApi.changes(undefined, { signal })) reload();
    } catch {
      // If the shop is unreachable, this fails too, and the page says so.
      if (!signal.aborted) reload();
    }
    await new Promise((resolve) => setTimeout(resolve, limits.calendarReconnectMs));
  }
}
