import { useCallback, useEffect, useMemo, useState } from 'react';
import type { Access, Visit } from '../../contracts/visits.ts';
import { AddToCalendar } from '../booking/add-to-calendar.tsx';
import { cutoffText, isPastCutoff } from '../booking/cutoff.ts';
import { RememberDevice } from '../booking/regular.tsx';
import { VisitTicket } from '../booking/ticket.tsx';
import { ActionButton, ConfirmButton } from '../controls/actions.tsx';
import { Link } from '../controls/link.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { chosenLanguage, currentLanguage, currentLocale, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { EndPage, unlessGone } from '../shop/end-page.tsx';
import { whenText } from '../shop/shop-format.ts';
import { StatusCard } from '../shop/status-card.tsx';
import { OwnTextSwitch } from '../shop/text-switch.tsx';
import { isUpcoming } from '../shop/visit-summary.tsx';
import { apiFor, type VisitProps } from './access.ts';
import { Changes } from './changes.tsx';
import { Rating, RatingMails } from './rating.tsx';

/** One appointment, for its signed-in customer or the holder of its link. Opening it changes nothing. */
export function VisitPage({ id, token }: Access) {
  const access = useMemo(() => ({ id, token }), [id, token]);
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(apiFor(access).visit(access)), [access]),
    limits.appointmentsRefreshMs,
  );
  const [farewell, setFarewell] = useState<string>();
  const [isDeclineLate, setDeclineLate] = useState(false);
  const { value: visit, reload: changed } = loaded;
  useLanguageForMails(access);

  if (farewell !== undefined)
    return (
      <EndPage title={t('Done')} icon="check">
        {farewell}
      </EndPage>
    );
  if (visit === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder loaded={loaded} />
      </div>
    );
  if (visit === null)
    return (
      <EndPage title={t('This link no longer works')}>
        {t('It has expired, was replaced, or was not copied whole.')}{' '}
        {t('That cancels no confirmed appointment: use the link in our latest mail, or ask the shop.')}{' '}
        {t('If you never confirmed your booking, please book again.')}
      </EndPage>
    );

  const api = apiFor(access);
  const isHeld = visit.held_until !== null;

  async function decline(): Promise<void> {
    const { is_released: isReleased } = await api.declineHold(access);
    if (isReleased) return setFarewell(t('The time is released.'));

    setDeclineLate(true);
    await loaded.reloadAndWait();
  }

  return (
    <StatusCard
      icon="calendar"
      title={isHeld ? t('Confirm your booking') : t('Your appointment')}
      lead={leadOf(visit)}
    >
      {isDeclineLate && isUpcoming(visit) && (
        <p className="banner doubtful" role="alert">
          {t('This booking was confirmed meanwhile, so nothing was released.')}
        </p>
      )}
      <VisitTicket visit={visit} />
      {isHeld && isPastCutoff(visit.starts_at) && (
        <p className="banner doubtful">{cutoffText(visit.starts_at)}</p>
      )}
      {isHeld && (
        <div className="buttons">
          <ActionButton className="main" run={() => api.accept(access).finally(changed)}>
            {t('Confirm booking')}
          </ActionButton>
          <ActionButton run={decline}>{t('No, thanks')}</ActionButton>
        </div>
      )}
      {visit.state === 'confirmed' && isUpcoming(visit) && <AddToCalendar visit={visit} />}
      {!isHeld && isUpcoming(visit) && (
        <Changes key={`${visit.starts_at} ${visit.employee_id}`} {...{ visit, access, changed }} />
      )}
      {!isHeld && isUpcoming(visit) && <OwnTextSwitch access={access} />}
      {visit.state === 'completed' && <Rating {...{ visit, access, changed }} />}
      {visit.state === 'completed' && <RatingMails access={access} />}
      {!isUpcoming(visit) && (
        <Afterwards {...{ visit, access }} changed={() => setFarewell(t('Your details are deleted.'))} />
      )}
      {!isHeld && isGuestsLink(visit, access) && <RememberDevice access={access} name={visit.customer} />}
    </StatusCard>
  );
}

function leadOf({ state, held_until: heldUntil }: Visit): string | undefined {
  if (heldUntil !== null) return t('We hold it until {when}.', { when: whenText(heldUntil) });
  if (state === 'requested') return t('There is nothing more to do. Your barber will answer your request.');
  return undefined;
}

const isGuestsLink = (visit: Visit, { token }: Access): boolean =>
  visit.customer_id < 0 && token !== undefined;

/** A language that is picked on the page of a mailed link also holds for the later mails. */
function useLanguageForMails(access: Access): void {
  useEffect(
    () =>
      chosenLanguage.subscribe(() => {
        void apiFor(access)
          .setGuestLanguage({ ...access, language: currentLanguage(), locale: currentLocale() })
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
