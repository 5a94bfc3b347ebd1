import type { BookingRequest, Visit } from '../../contracts/visits.ts';
import { richText, t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { StatusCard } from '../shop/status-card.tsx';
import { AddToCalendar } from './add-to-calendar.tsx';
import type { BookerProps } from './booker.tsx';
import { ConfirmByCode, MissingMailHint } from './confirm-by-code.tsx';
import { goToStep } from './steps.ts';
import { VisitTicket } from './ticket.tsx';

/** What became of a guest's request. An `accepted` hold was confirmed elsewhere, so its state is unknown. */
export type BookingOutcome =
  | { readonly kind: 'booked' | 'accepted'; readonly visit: Visit }
  | { readonly kind: 'held'; readonly visit: Visit; readonly request: BookingRequest }
  | { readonly kind: 'waiting'; readonly email: string };

export function OutcomePage({ outcome, booker }: BookerProps & { readonly outcome: BookingOutcome }) {
  const { auto_confirm: isAutomatic } = useShop().settings;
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

  const { visit, kind } = outcome;
  const isRemembered = kind === 'booked' && booker.regular?.name === visit.customer;
  const isConfirmed = kind === 'accepted' ? isAutomatic : visit.state === 'confirmed';
  return (
    <StatusCard icon="check" {...wordsOf(kind, visit)}>
      <VisitTicket visit={visit} hidesState={kind === 'accepted'} />
      {isConfirmed && <AddToCalendar visit={visit} />}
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

function wordsOf(kind: 'booked' | 'accepted', { state }: Visit): { title: string; lead: string } {
  if (kind === 'accepted')
    return {
      title: t('Thank you for confirming'),
      lead: t('The link in your mail shows your booking, and lets you change it.'),
    };
  if (state === 'requested')
    return { title: t('Request received'), lead: t('We will write again when your barber has answered.') };
  return { title: t('You are booked'), lead: t('We are mailing you a link to reschedule or cancel.') };
}
