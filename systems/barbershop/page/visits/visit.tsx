import { useCallback, useMemo, useState } from 'react';
import type { Access, Visit } from '../../contracts/visits.ts';
import { ActionButton, ConfirmButton } from '../actions.tsx';
import { BarberChoice, barbersOffering } from '../booking/choices.tsx';
import { TimePicker } from '../booking/time-picker.tsx';
import { ShopContact } from '../contact.tsx';
import { Form, SubmitButton } from '../form.tsx';
import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import { Modal } from '../modal.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { dateOf, inShop, whenText } from '../shop-format.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { EndPage, unlessGone } from './end-page.tsx';
import { isUpcoming, VisitSummary } from './summary.tsx';

interface VisitProps {
  readonly visit: Visit;
  readonly access: Access;
  readonly changed: () => void;
}

const apiFor = ({ token }: Access) => (token === undefined ? bookingApi : anonymousBookingApi);

/** One appointment, for its signed-in customer or the holder of its link. Opening it changes nothing. */
export function VisitPage({ id, token }: Access) {
  const access = useMemo(() => ({ id, token }), [id, token]);
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(apiFor(access).visit(access)), [access]),
    limits.appointmentsRefreshMs,
  );
  const [farewell, setFarewell] = useState<string>();
  const { value: visit, reload: changed } = loaded;

  if (farewell !== undefined) return <EndPage title="Done">{farewell}</EndPage>;
  if (visit === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder what="your appointment" loaded={loaded} />
      </div>
    );
  if (visit === null)
    return (
      <EndPage title="This link no longer works">
        It has expired, or was not copied whole. A time that is not confirmed in time is released.
      </EndPage>
    );

  const api = apiFor(access);
  const isHeld = visit.held_until !== null;
  return (
    <div className="sheet narrow stack">
      <PageHeading>{isHeld ? 'Confirm your booking' : 'Your appointment'}</PageHeading>
      <div className="card" role="status">
        <VisitSummary visit={visit} showsCustomer />
      </div>
      <p className="lead">
        <ShopContact />
      </p>
      {isHeld && (
        <div className="buttons">
          <ActionButton className="main" run={() => api.accept(access).finally(changed)}>
            Confirm booking
          </ActionButton>
          <ActionButton run={() => api.withdraw(access).then(() => setFarewell('The time is released.'))}>
            No, thanks
          </ActionButton>
        </div>
      )}
      {!isHeld && isUpcoming(visit) && (
        <Changes key={`${visit.starts_at} ${visit.employee_id}`} {...{ visit, access, changed }} />
      )}
      {visit.state === 'completed' && <Rating {...{ visit, access, changed }} />}
      {!isUpcoming(visit) && (
        <div className="buttons">
          <Link className="main" to="/book">
            Book again
          </Link>
          {visit.customer_id < 0 && token !== undefined && (
            <ConfirmButton
              label="Delete my details"
              run={() => api.forgetGuest(access).then(() => setFarewell('Your details are deleted.'))}
            >
              The shop forgets the names, contact details and notes under your email address. This cannot be
              undone.
            </ConfirmButton>
          )}
        </div>
      )}
    </div>
  );
}

function Changes({ visit, access, changed }: VisitProps) {
  const shop = useShop();
  const api = apiFor(access);
  const [isMoving, setMoving] = useState(false);
  const [barberId, setBarberId] = useState<number | undefined>(visit.employee_id);
  const barbers = barbersOffering(
    shop,
    visit.services.map(({ id }) => id),
  );
  const employee_id = barbers.find(({ id }) => id === barberId)?.id;
  const load = useCallback(
    (from: string) => api.otherTimes({ ...access, from, employee_id }),
    [api, access, employee_id],
  );

  return (
    <>
      <div className="buttons">
        <button type="button" aria-expanded={isMoving} onClick={() => setMoving(!isMoving)}>
          Reschedule
        </button>
        <ConfirmButton label="Cancel appointment" run={() => api.withdraw(access).finally(changed)}>
          {whenText(visit.starts_at)} becomes free for others.
        </ConfirmButton>
      </div>
      {isMoving && <BarberChoice barbers={barbers} chosen={employee_id} choose={setBarberId} />}
      {isMoving && (
        <TimePicker
          load={load}
          firstDate={dateOf(inShop(visit.starts_at))}
          confirm={(starts_at, close) => (
            <Modal title={whenText(starts_at)} close={close}>
              <p>This replaces {whenText(visit.starts_at)}.</p>
              <ActionButton
                className="main"
                run={() =>
                  api
                    .reschedule({ ...access, starts_at, employee_id })
                    .then(close)
                    .finally(changed)
                }
              >
                Move to this time
              </ActionButton>
            </Modal>
          )}
        />
      )}
    </>
  );
}

function Rating({ visit, access, changed }: VisitProps) {
  if (visit.stars !== null) return <p>Thank you for your rating.</p>;
  return (
    <Form
      send={({ stars }) =>
        apiFor(access)
          .rate({ ...access, stars: Number(stars) })
          .finally(changed)
      }
    >
      <fieldset className="options chips">
        <legend>How was it?</legend>
        {[1, 2, 3, 4, 5].map((stars) => (
          <label key={stars}>
            <input type="radio" name="stars" value={stars} aria-label={`${stars} of 5 stars`} required />{' '}
            {stars} ★
          </label>
        ))}
      </fieldset>
      <SubmitButton>Send rating</SubmitButton>
    </Form>
  );
}
