import type { Visit } from '../../contracts/visits.ts';
import { ActionButton } from '../actions.tsx';
import { ShopContact } from '../contact.tsx';
import { t } from '../language.ts';
import { useShop } from '../shop.tsx';
import { whenText } from '../shop-format.ts';
import { PageHeading } from '../title.tsx';
import { VisitSummary } from '../visits/summary.tsx';
import { DemoInboxHint } from './demo-inbox.tsx';

/** What became of a guest's request. */
export type BookingOutcome =
  | { readonly kind: 'booked'; readonly visit: Visit }
  | {
      readonly kind: 'held';
      readonly visit: Visit;
      readonly email: string;
      readonly release: () => Promise<unknown>;
    }
  | { readonly kind: 'waiting'; readonly email: string };

export function OutcomePage({
  outcome,
  back,
}: {
  readonly outcome: BookingOutcome;
  readonly back: () => void;
}) {
  const isDemo = useShop().mail === 'folder';

  async function startAgain(): Promise<void> {
    if (outcome.kind === 'held') await outcome.release();
    back();
  }

  return (
    <div className="sheet narrow stack">
      <PageHeading>{outcome.kind === 'booked' ? t('Your appointment') : t('Check your mail')}</PageHeading>
      <div className="card stack">
        {outcome.kind === 'booked' && <VisitSummary visit={outcome.visit} showsCustomer />}
        {outcome.kind === 'held' && (
          <p>
            {t('We are holding {when} with {barber} for you.', {
              when: whenText(outcome.visit.starts_at),
              barber: outcome.visit.barber,
            })}
          </p>
        )}
        <p>{nextStepOf(outcome)}</p>
      </div>
      {isDemo ? (
        <DemoInboxHint />
      ) : (
        <p className="lead">
          {t('No mail? Look in your spam folder, or contact us:')} <ShopContact />
        </p>
      )}
      {outcome.kind !== 'booked' && (
        <ActionButton run={startAgain}>{t('Wrong address? Start again')}</ActionButton>
      )}
      <button type="button" onClick={back}>
        {t('Book another time')}
      </button>
    </div>
  );
}

function nextStepOf(outcome: BookingOutcome): string {
  if (outcome.kind === 'booked') return t('We are mailing you a link to reschedule or cancel.');
  const { email } = outcome;
  return outcome.kind === 'held'
    ? t('To book it, open the link that we are sending to {email} within 30 minutes.', { email })
    : t('To join the waiting list, open the link that we are sending to {email}.', { email });
}
