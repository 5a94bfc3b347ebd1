import { useCallback, useState } from 'react';
import type { Calendar } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { VisitDialog } from '../desk/visit-dialog.tsx';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { busyPeriodsAround, hasClash } from './busy.tsx';

interface OpenedVisitProps {
  readonly id: number;
  readonly calendar: Calendar;
  readonly reload: () => void;
  readonly close: () => void;
}

/** The dialog of a visit. It stays open if another desk moves the visit out of the days that are shown. */
export function OpenedVisit({ id, calendar, reload, close }: OpenedVisitProps) {
  const listed = listedVisitOf(calendar, id);
  const [customerId] = useState(listed?.customer_id);
  const followed = useAsyncValue(
    useCallback(async () => {
      const shown = listedVisitOf(calendar, id);
      if (shown !== undefined || customerId === undefined) return shown;

      const { visits } = await bookingApi.customer({ id: customerId });
      return visits.find((each) => each.id === id);
    }, [calendar, id, customerId]),
  );

  // After a failure the last value would be out of date, and its customer may have been deleted.
  const visit = listed ?? (followed.hasFailed ? undefined : followed.value);
  if (visit === undefined) return null;
  return (
    <VisitDialog
      visit={visit}
      reload={reload}
      close={close}
      hasClash={hasClash(visit, busyPeriodsAround(visit, calendar.barbers))}
    />
  );
}

function listedVisitOf(calendar: Calendar, id: number): Visit | undefined {
  const lists = [calendar.visits, calendar.requests, calendar.unmailed_holds, calendar.without_barber];
  return lists.flat().find((each) => each.id === id);
}
