import { defineApi } from 'holdfast';
import { createClient, HoldfastError } from 'holdfast/client';
import { useCallback, useEffect } from 'react';
import {
  calendarsPerBarberMax,
  type PrivateCalendar,
  privateCalendarOperations,
} from '../../contracts/private-calendars.ts';
import { ErrorDetailBody } from '../../contracts/schemas.ts';
import { ActionButton, ConfirmButton } from '../controls/actions.tsx';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { staffProblemError, staffProblemMessage } from '../foundation/staff-problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { sendPatiently } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { whenText } from '../shop/shop-format.ts';

export const privateCalendarApi = createClient(
  defineApi('booking', privateCalendarOperations, { prefix: '/booking', errorBody: ErrorDetailBody }),
  { fetch: sendPatiently },
);

/** The calendars whose events block a barber's time, for that barber or the owner. */
export function PrivateCalendars({ id }: { readonly id: number }) {
  const { mode } = useShop();
  const load = useCallback(() => privateCalendarApi.privateCalendars({ id }), [id]);
  const { value: calendars, reload } = useAsyncValue(load, limits.appointmentsRefreshMs);

  const isFetching = calendars?.some((each) => each.is_fetching);
  useEffect(() => {
    if (!isFetching) return;
    const timer = setInterval(reload, limits.calendarFetchPollMs);
    return () => clearInterval(timer);
  }, [isFetching, reload]);

  if (calendars === undefined || (mode !== 'managed' && calendars.length === 0)) return null;
  return (
    <section className="stack">
      <h2>{t('Private calendars')}</h2>
      <p>
        {t('Their events take time off the booking page. The shop stores the busy times, and no titles.')}
      </p>
      {calendars.length > 0 && (
        <ul className="rows">
          {calendars.map((calendar) => (
            <CalendarRow key={calendar.id} barberId={id} calendar={calendar} changed={reload} />
          ))}
        </ul>
      )}
      {mode === 'managed' && calendars.length < calendarsPerBarberMax && (
        <Form send={(fields) => addCalendar(id, fields).then(reload)}>
          <FormField
            label={t('Secret address of the calendar')}
            name="address"
            inputMode="url"
            autoComplete="off"
            autoCapitalize="off"
            spellCheck={false}
            hint={t(
              'Copy the iCal address from Google, Apple, Outlook or Nextcloud. It is not shown again.',
            )}
          />
          <SubmitButton>{t('Add calendar')}</SubmitButton>
        </Form>
      )}
    </section>
  );
}

async function addCalendar(id: number, { address: url = '' }: FormValues): Promise<void> {
  await privateCalendarApi.addPrivateCalendar({ id, url }).catch((error: unknown) => {
    const hasReason = error instanceof HoldfastError && error.publicDetails !== undefined;
    throw hasReason ? staffProblemError(error.message, error.publicDetails) : error;
  });
}

interface CalendarRowProps {
  readonly barberId: number;
  readonly calendar: PrivateCalendar;
  readonly changed: () => void;
}

function CalendarRow({ barberId, calendar, changed }: CalendarRowProps) {
  const ids = { id: barberId, calendar_id: calendar.id };
  return (
    <li>
      <div className="summary" role="status">
        <b>{calendar.host}</b>
        <p>{fetchStateText(calendar)}</p>
        {calendar.problem !== null && <p className="problem">{calendarProblemText(calendar)}</p>}
      </div>
      <div className="buttons">
        <ActionButton run={() => privateCalendarApi.refreshPrivateCalendar(ids).then(changed)}>
          {t('Read now')}
        </ActionButton>
        <ConfirmButton
          label={t('Remove calendar')}
          yes={t('Yes, remove calendar')}
          run={() => privateCalendarApi.removePrivateCalendar(ids).then(changed)}
        >
          {t('Its busy times can be booked again.')}
        </ConfirmButton>
      </div>
    </li>
  );
}

function fetchStateText({ is_fetching: isFetching, fetched_at: fetchedAt }: PrivateCalendar): string {
  if (isFetching) return t('Reading…');
  return fetchedAt === null ? t('Never read.') : t('Last read on {when}.', { when: whenText(fetchedAt) });
}

export const calendarProblemText = ({
  problem,
  problem_details: details,
  problem_since: since,
}: PrivateCalendar): string =>
  t('Since {when}: {problem}', {
    when: whenText(since ?? ''),
    problem: staffProblemMessage(problem ?? '', details),
  });
