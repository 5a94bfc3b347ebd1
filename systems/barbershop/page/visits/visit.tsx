import { useCallback, useEffect, useMemo, useState } from 'react';
import type { Access, Visit } from '../../contracts/visits.ts';
import { ActionButton, ConfirmButton } from '../actions.tsx';
import { BarberChoice, barbersOffering } from '../booking/choices.tsx';
import { RememberDevice } from '../booking/regular.tsx';
import { TimePicker } from '../booking/time-picker.tsx';
import { ShopContact } from '../contact.tsx';
import { Form, SubmitButton } from '../form.tsx';
import { chosenLanguage, currentLanguage, t } from '../language.ts';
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
  useLanguageForMails(access);

  if (farewell !== undefined) return <EndPage title={t('Done')}>{farewell}</EndPage>;
  if (visit === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder loaded={loaded} />
      </div>
    );
  if (visit === null)
    return (
      <EndPage title={t('This link no longer works')}>
        {t('It has expired, or was not copied whole.')}{' '}
        {t('A time that is not confirmed in time is released.')}
      </EndPage>
    );

  const api = apiFor(access);
  const isHeld = visit.held_until !== null;
  return (
    <div className="sheet narrow stack">
      <PageHeading>{isHeld ? t('Confirm your booking') : t('Your appointment')}</PageHeading>
      <div className="card" role="status">
        <VisitSummary visit={visit} showsCustomer />
      </div>
      <p className="lead">
        <ShopContact />
      </p>
      {isHeld && (
        <div className="buttons">
          <ActionButton className="main" run={() => api.accept(access).finally(changed)}>
            {t('Confirm booking')}
          </ActionButton>
          <ActionButton
            run={() => api.withdraw(access).then(() => setFarewell(t('The time is released.')))}
          >
            {t('No, thanks')}
          </ActionButton>
        </div>
      )}
      {!isHeld && isUpcoming(visit) && (
        <Changes key={`${visit.starts_at} ${visit.employee_id}`} {...{ visit, access, changed }} />
      )}
      {visit.state === 'completed' && <Rating {...{ visit, access, changed }} />}
      {!isUpcoming(visit) && (
        <Afterwards {...{ visit, access }} changed={() => setFarewell(t('Your details are deleted.'))} />
      )}
      {!isHeld && isGuestsLink(visit, access) && <RememberDevice access={access} name={visit.customer} />}
    </div>
  );
}

const isGuestsLink = (visit: Visit, { token }: Access): boolean =>
  visit.customer_id < 0 && token !== undefined;

/** A language that is picked on the page of a mailed link also holds for the later mails. */
function useLanguageForMails(access: Access): void {
  useEffect(
    () =>
      chosenLanguage.subscribe(() => {
        void apiFor(access)
          .setGuestLanguage({ ...access, language: currentLanguage() })
          .catch(() => {});
      }),
    [access],
  );
}

function Afterwards({ visit, access, changed }: VisitProps) {
  return (
    <div className="buttons">
      <Link className="main" to="/book">
        {t('Book again')}
      </Link>
      {isGuestsLink(visit, access) && (
        <ConfirmButton
          label={t('Delete my details')}
          yes={t('Yes, delete my details')}
          run={() => anonymousBookingApi.forgetGuest(access).then(changed)}
        >
          {t('The shop forgets the names, contact details and notes under your email address.')}{' '}
          {t('This cannot be undone.')}
        </ConfirmButton>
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

  const cutoff = inShop(visit.starts_at).minus({ hours: shop.settings.cutoff_hours ?? 0 });
  if (visit.state === 'confirmed' && cutoff.toMillis() < Date.now())
    return (
      <p className="banner">
        {t('It is too late to change this appointment online. Please call the shop.')}
      </p>
    );

  return (
    <>
      <div className="buttons">
        <button type="button" aria-expanded={isMoving} onClick={() => setMoving(!isMoving)}>
          {t('Reschedule')}
        </button>
        <ConfirmButton
          label={t('Cancel appointment')}
          yes={t('Yes, cancel appointment')}
          run={() => api.withdraw(access).finally(changed)}
        >
          {t('{when} becomes free for others.', { when: whenText(visit.starts_at) })}
        </ConfirmButton>
      </div>
      {isMoving && <BarberChoice barbers={barbers} chosen={employee_id} choose={setBarberId} />}
      {isMoving && (
        <TimePicker
          load={load}
          firstDate={dateOf(inShop(visit.starts_at))}
          confirm={(starts_at, close) => (
            <Modal title={whenText(starts_at)} close={close}>
              <p>{t('This replaces {when}.', { when: whenText(visit.starts_at) })}</p>
              <ActionButton
                className="main"
                run={() =>
                  api
                    .reschedule({ ...access, starts_at, employee_id })
                    .then(close)
                    .finally(changed)
                }
              >
                {t('Move to this time')}
              </ActionButton>
            </Modal>
          )}
        />
      )}
    </>
  );
}

function Rating({ visit, access, changed }: VisitProps) {
  if (visit.stars !== null) return <p>{t('Thank you for your rating.')}</p>;
  return (
    <Form
      send={({ stars }) =>
        apiFor(access)
          .rate({ ...access, stars: Number(stars) })
          .finally(changed)
      }
    >
      <fieldset className="options chips">
        <legend>{t('How was it?')}</legend>
        {[1, 2, 3, 4, 5].map((stars) => (
          <label key={stars}>
            <input
              type="radio"
              name="stars"
              value={stars}
              aria-label={t('{stars, number} of 5 stars', { stars })}
              required
            />{' '}
            {stars} ★
          </label>
        ))}
      </fieldset>
      <SubmitButton>{t('Send rating')}</SubmitButton>
    </Form>
  );
}
