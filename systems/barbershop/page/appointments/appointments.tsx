import { useCallback } from 'react';
import type { Appointment } from '../../contracts/booking.ts';
import { ErrorMessage } from '../form.tsx';
import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import type { Session } from '../session/session.ts';
import { formatDay, formatTime } from '../times.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncAction } from '../use-attempt.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { fetchUserName } from './names.ts';

const labels: Readonly<Record<Appointment['state'], string>> = {
  requested: 'Not confirmed yet',
  confirmed: 'Confirmed',
  declined: 'Declined',
  expired: 'Not confirmed in time',
  cancelled: 'Cancelled',
  completed: 'Completed',
  no_show: 'No-show',
};

type Action = 'confirm' | 'decline' | 'complete' | 'noShow' | 'cancel';
type Actions = Partial<Record<Appointment['state'], Partial<Record<Action, string>>>>;
const customerActions: Actions = { requested: { cancel: 'Cancel' }, confirmed: { cancel: 'Cancel' } };
const barberActions: Actions = {
  requested: { confirm: 'Confirm', decline: 'Decline' },
  confirmed: { complete: 'Complete', noShow: 'No-show', cancel: 'Cancel' },
};

export function AppointmentsPage({ session }: { readonly session: Session }) {
  const loaded = useAsyncValue(bookingApi.appointments, limits.appointmentsRefreshMs);
  const { value, reload } = loaded;
  const isBarber = session.userType === 'employee';
  return (
    <div className="sheet">
      <PageHeading>Appointments</PageHeading>
      <p className="lead">
        {isBarber ? (
          <Link to="/appointments/hours">Set your working hours</Link>
        ) : (
          <Link to="/barbers">Choose a barber to book one</Link>
        )}
      </p>
      {value === undefined && <LoadingPlaceholder what="your appointments" loaded={loaded} />}
      {value?.length === 0 && <EmptyStateNotice>You have no appointments.</EmptyStateNotice>}
      <ul className="appointments">
        {value?.map((each) => (
          <Row key={each.id} appointment={each} isBarber={isBarber} changed={reload} />
        ))}
      </ul>
    </div>
  );
}

interface RowProps {
  readonly appointment: Appointment;
  readonly isBarber: boolean;
  readonly changed: () => void;
}

function Row({ appointment, isBarber, changed }: RowProps) {
  const { id, state, price } = appointment;
  const otherId = isBarber ? appointment.customer_id : appointment.employee_id;
  const name = useAsyncValue(useCallback(() => cachedNameOf(otherId), [otherId])).value;
  const [problem, attempt] = useAsyncAction();
  const from = new Date(appointment.starts_at);
  const to = new Date(appointment.ends_at);
  const act = (action: Action) => attempt(() => bookingApi[action]({ id: `${id}` }).finally(changed));
  return (
    <li data-state={state}>
      <div>
        <p className="name">
          {formatDay(from)}, {formatTime(from)}–{formatTime(to)}
        </p>
        <p>
          {name ?? (isBarber ? 'A customer' : 'A barber')} · Price {price} ·{' '}
          <strong role="status">{labels[state]}</strong>
        </p>
        <ErrorMessage>{problem}</ErrorMessage>
      </div>
      <div className="buttons">
        {Object.entries((isBarber ? barberActions : customerActions)[state] ?? {}).map(
          ([action, label]) => (
            <button
              key={action}
              type="button"
              className={action === 'confirm' ? 'main' : undefined}
              // The second click of a double click is ignored, because it would hit whichever button has
              // replaced this one.
              onClick={({ detail }) => detail < 2 && act(action as Action)}
            >
              {label}
            </button>
          ),
        )}
      </div>
    </li>
  );
}

const names = new Map<number, Promise<string>>();
let last: Promise<unknown> = Promise.resolve();

/** Fetches one name at a time: a long list would exceed the gateway's limit on concurrent requests. */
function cachedNameOf(userId: number): Promise<string> {
  const name = names.get(userId) ?? last.then(() => fetchUserName(userId));
  if (!names.has(userId)) last = name.catch(() => names.delete(userId));
  names.set(userId, name);
  return name;
}
