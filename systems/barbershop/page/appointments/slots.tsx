import { useCallback, useState } from 'react';
import { navigate } from '../address.ts';
import { ErrorMessage, FormField } from '../form.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import { formatDay, formatTime } from '../times.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncAction } from '../use-attempt.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { fetchUserName } from './names.ts';

/** A customer picks a day, and one of the barber's free slots on it. */
export function AppointmentSlotPicker({ barberId }: { readonly barberId: number }) {
  const loaded = useAsyncValue(
    useCallback(
      () => Promise.all([fetchUserName(barberId), bookingApi.hours({ employee_id: `${barberId}` })]),
      [barberId],
    ),
  );
  const [name, hours] = loaded.value ?? [];
  const [chosen, setChosen] = useState<string>();
  // The Swedish locale is used because it formats dates as 2027-03-28.
  const today = new Date().toLocaleDateString('sv', { timeZone: hours?.time_zone });
  const date = chosen ?? today;
  return (
    <div className="sheet booking">
      <PageHeading>Book an appointment</PageHeading>
      {hours === undefined && <LoadingPlaceholder what="this barber" loaded={loaded} />}
      {hours !== undefined && hours.week === undefined && (
        <EmptyStateNotice>{name} has not set working hours yet.</EmptyStateNotice>
      )}
      {hours?.week !== undefined && (
        <>
          <p className="lead">
            With {name} · {hours.slot_minutes} minutes · Price {hours.price}. Times are in your own time
            zone.
          </p>
          <FormField
            label="Day"
            name="date"
            type="date"
            min={today}
            value={date}
            onChange={({ target }) => setChosen(target.value)}
          />
          {date >= today && <Slots key={date} barberId={barberId} date={date} />}
        </>
      )}
    </div>
  );
}

function Slots({ barberId, date }: { readonly barberId: number; readonly date: string }) {
  const loaded = useAsyncValue(
    useCallback(() => bookingApi.slots({ employee_id: `${barberId}`, date }), [barberId, date]),
  );
  const [picked, setPicked] = useState('');
  const [problem, attempt] = useAsyncAction();
  if (loaded.value === undefined) return <LoadingPlaceholder what="the free times" loaded={loaded} />;
  const book = async (): Promise<void> => {
    await bookingApi.book({ employee_id: barberId, starts_at: picked }).finally(loaded.reload);
    navigate('/appointments');
  };
  const at = loaded.value.some((slot) => slot.starts_at === picked) ? new Date(picked) : undefined;
  return (
    <>
      {loaded.value.length === 0 && (
        <EmptyStateNotice>Nothing is free on this day. Try another one.</EmptyStateNotice>
      )}
      <fieldset className="buttons slots" aria-label="Free times">
        {loaded.value.map(({ starts_at: startsAt }) => (
          <button
            key={startsAt}
            type="button"
            aria-pressed={startsAt === picked}
            onClick={() => setPicked(startsAt)}
          >
            {formatTime(new Date(startsAt))}
          </button>
        ))}
      </fieldset>
      <ErrorMessage>{problem}</ErrorMessage>
      {at !== undefined && (
        <button type="button" className="main" onClick={() => attempt(book)}>
          Book {formatDay(at)}, {formatTime(at)}
        </button>
      )}
    </>
  );
}
