import { useCallback } from 'react';
import { upcomingAppointmentStates } from '../../contracts/states.ts';
import type { BookingRequest, Visit } from '../../contracts/visits.ts';
import type { IconName } from '../controls/icons.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { richText, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { EndPage, unlessGone } from '../shop/end-page.tsx';
import { StatusCard } from '../shop/status-card.tsx';
import { isUpcoming, stateText } from '../shop/visit-summary.tsx';
import { AddToCalendar } from './add-to-calendar.tsx';
import type { BookerProps } from './booker.tsx';
import { ConfirmByCode, MissingMailHint } from './confirm-by-code.tsx';
import { isPastCutoff } from './cutoff.ts';
import { goToStep } from './steps.ts';
import { VisitTicket } from './ticket.tsx';

/** A guest's request, and its visit as it was then. An `accepted` hold was confirmed elsewhere. */
interface VisitOutcome<Kind> {
  readonly kind: Kind;
  readonly visit: Visit;
  readonly request: BookingRequest;
}

export type BookingOutcome =
  | VisitOutcome<'booked' | 'accepted'>
  | VisitOutcome<'held'>
  | { readonly kind: 'waiting'; readonly email: string };

export function OutcomePage({ outcome, booker }: BookerProps & { readonly outcome: BookingOutcome }) {
  if (outcome.kind === 'held') return <ConfirmByCode {...outcome} booker={booker} />;
  if (outcome.kind === 'waiting')
    return (
      <StatusCard
        icon="mail"
        title={t('Check your mail')}
        lead={richText('To join the waiting list, open the link that we are sending to {email}.', {
          email: <b>{outcome.email}</b>,
        })}
      >
        <MissingMailHint />
        <button type="button" className="plain" onClick={() => goToStep('time')}>
          {t('Wrong address? Start again')}
        </button>
      </StatusCard>
    );

  return <BookedVisit {...outcome} booker={booker} />;
}

const readVisitOf = async (request: BookingRequest): Promise<Visit> =>
  request.guest === undefined
    ? anonymousBookingApi.visitRequestedAsRegular({ request })
    : anonymousBookingApi.requestedVisit({ request });

/** The tab can stay open for days, so it follows the visit. */
function BookedVisit({
  kind,
  visit: booked,
  request,
  booker,
}: BookerProps & VisitOutcome<'booked' | 'accepted'>) {
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(readVisitOf(request)), [request]),
    limits.appointmentsRefreshMs,
  );
  // What the tab knows of an accepted hold is out of date already.
  const known = kind === 'booked' ? booked : undefined;
  const visit = loaded.value === undefined ? known : loaded.value;

  if (visit === undefined) return <LoadingPlaceholder loaded={loaded} />;
  if (visit === null)
    return (
      <EndPage title={t('This page no longer shows your booking')}>
        {t('The link in your mail shows your booking, and lets you change it.')}
      </EndPage>
    );

  const isRemembered = kind === 'booked' && booker.regular?.name === visit.customer;
  return (
    <StatusCard {...headerOf(kind, visit)}>
      <VisitTicket visit={visit} />
      {visit.state === 'confirmed' && isUpcoming(visit) && <AddToCalendar visit={visit} />}
      <button type="button" onClick={() => goToStep('services')}>
        {t('Go to the shop')}
      </button>
      {isRemembered && (
        <small>
          {t('This device can book for {name} without a mail to confirm.', { name: visit.customer })}
        </small>
      )}
    </StatusCard>
  );
}

function headerOf(
  kind: 'booked' | 'accepted',
  visit: Visit,
): { icon: IconName; title: string; lead?: string } {
  if (!upcomingAppointmentStates.includes(visit.state))
    return { icon: 'calendar', title: stateText(visit) };

  const isFinal = visit.state === 'confirmed' && isPastCutoff(visit.starts_at);
  const tooLate = t('It is too late to change this appointment online. Please call the shop.');
  if (kind === 'accepted')
    return {
      icon: 'check',
      title: t('Thank you for confirming'),
      lead: isFinal ? tooLate : t('The link in your mail shows your booking, and lets you change it.'),
    };
  if (visit.state === 'requested')
    return {
      icon: 'check',
      title: t('Request received'),
      lead: t('We will write again when your barber has answered.'),
    };
  return {
    icon: 'check',
    title: t('You are booked'),
    lead: isFinal
      ? t('We are mailing you the details. To change or cancel, please call the shop.')
      : t('We are mailing you a link to reschedule or cancel.'),
  };
}
