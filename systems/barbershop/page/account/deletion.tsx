import { type ReactNode, useEffect, useState } from 'react';
import { isGuest } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { DialogButton } from '../controls/actions.tsx';
import { ErrorMessage } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { errorCodeOf } from '../foundation/problems.ts';
import { useAsyncAction } from '../foundation/use-attempt.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { deleteAccount } from '../session/account.ts';
import { authenApi, bookingApi, gatewayApi } from '../session/clients.ts';
import { requestDeletion } from '../session/deletion.ts';
import { type Session, sessionStore } from '../session/session.ts';
import { useShopState } from '../shop/shop.tsx';
import { clockText, dayText } from '../shop/shop-format.ts';
import { isUpcoming, VisitSummary } from '../shop/visit-summary.tsx';

const dayMs = 86_400_000;

const staysBooked = translatable(
  'These appointments stay booked when your account is gone. Cancel them first if nobody will come.',
);

const consequences = {
  open: translatable('Your account, appointments and conversations are deleted, also for the other side.'),
  managed: translatable(
    'Your account and conversations are deleted. Past visits stay in the books without your name.',
  ),
};

/** Deletes the account now or after a grace period, during which the deletion can be cancelled. */
export function AccountDeletion({ session }: { readonly session: Session }) {
  const [isAccepted, setAccepted] = useState(false);
  // Polls faster once the request is accepted, because its saga takes effect shortly afterwards.
  const refreshMs = isAccepted ? limits.deletionPollMs : limits.appointmentsRefreshMs;
  const deletions = useAsyncValue(authenApi.deletions, refreshMs).value ?? [];
  const mode = useShopState().value?.mode ?? 'open';
  const [first] = deletions;
  const [problem, attempt] = useAsyncAction();
  const isPending = first !== undefined;
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change shows that the request took effect.
  useEffect(() => setAccepted(false), [isPending]);
  const keep = async (): Promise<void> => {
    for (const each of deletions) await gatewayApi.cancel({ id: each.transaction_id });
    setAccepted(true);
  };
  const schedule = async (): Promise<void> => {
    await requestDeletion({
      id: session.userId,
      mode: 'saga',
      grace_s: limits.graceDays * 86_400,
    });
    setAccepted(true);
  };
  return (
    <section>
      <h2>{t('Delete account')}</h2>
      <p role="status">
        {isPending
          ? t(
              'Your account will be deleted on {day} at {time}. Until then your conversations are hidden.',
              { day: dayText(first.erases_at), time: clockText(first.erases_at) },
            )
          : t(consequences[mode])}
        {isAccepted && ` ${t('One moment …')}`}
      </p>
      {isPending && <CancelledByPendingDeletion erasesAtMs={Date.parse(first.erases_at)} />}
      {isPending && (
        <button type="button" className="main" onClick={() => attempt(keep)}>
          {t('Keep my account')}
        </button>
      )}
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
      <DialogButton label={t('Delete account')} title={t('Delete your account?')} className="grave">
        {(close) => (
          <Confirmation schedule={isPending || isAccepted ? undefined : schedule} close={close} />
        )}
      </DialogButton>
    </section>
  );
}

interface ConfirmationProps {
  readonly schedule: (() => Promise<void>) | undefined;
  readonly close: () => void;
}

function Confirmation({ schedule, close }: ConfirmationProps) {
  const [problem, attempt] = useAsyncAction();
  const [isBlocked, setBlocked] = useState(false);
  const loaded = useAsyncValue(loadUpcomingVisits);
  if (loaded.value === undefined && !loaded.hasFailed) return <LoadingPlaceholder loaded={loaded} />;

  const deleteNow = (): Promise<void> =>
    deleteAccount().catch(async (error: unknown) => {
      await loaded.reloadAndWait();
      setBlocked(errorCodeOf(error) === 'aborted');
      throw error;
    });

  return (
    <>
      {loaded.value === undefined ? (
        <p className="banner doubtful">
          {t('Appointments for other people stay booked. We could not check whether you have any.')}
        </p>
      ) : (
        <ListedVisits visits={loaded.value.filter(isOfRelative)}>{t(staysBooked)}</ListedVisits>
      )}
      <p>{t('Deleting it now cannot be undone, and you must cancel your own appointments first.')}</p>
      {schedule && (
        <p>
          {t('If you delete it in {days} days, you can change your mind until then.', {
            days: limits.graceDays,
          })}
        </p>
      )}
      {schedule && loaded.value === undefined && (
        <p className="banner doubtful">{t('Your own appointments after that day are cancelled.')}</p>
      )}
      {schedule && (
        <CancelledVisits visits={loaded.value} erasesAtMs={Date.now() + limits.graceDays * dayMs} />
      )}
      {isBlocked && (
        <ListedVisits visits={(loaded.value ?? []).filter((visit) => !isOfRelative(visit))}>
          {t('To delete your account now, cancel these appointments first:')}
        </ListedVisits>
      )}
      <ErrorMessage>{problem}</ErrorMessage>
      <div className="buttons">
        <button type="button" onClick={close}>
          {t('Keep it')}
        </button>
        {schedule && (
          <button type="button" onClick={() => attempt(() => schedule().then(close))}>
            {t('In {days} days', { days: limits.graceDays })}
          </button>
        )}
        <button type="button" className="grave" onClick={() => attempt(deleteNow)}>
          {t('Delete it now')}
        </button>
      </div>
    </>
  );
}

async function loadUpcomingVisits(): Promise<Visit[]> {
  if (sessionStore.value?.userType !== 'customer') return [];

  const { visits } = await bookingApi.myVisits();
  return visits.filter((visit) => isUpcoming(visit) && visit.held_until === null);
}

/** A deletion cancels nothing for a child, and afterwards no account shows their appointments. */
const isOfRelative = (visit: Visit): boolean => isGuest(visit.customer_id);

function CancelledByPendingDeletion({ erasesAtMs }: { readonly erasesAtMs: number }) {
  const { value } = useAsyncValue(loadUpcomingVisits, limits.appointmentsRefreshMs);
  return <CancelledVisits visits={value} erasesAtMs={erasesAtMs} />;
}

interface CancelledVisitsProps {
  readonly visits: readonly Visit[] | undefined;
  readonly erasesAtMs: number;
}

function CancelledVisits({ visits = [], erasesAtMs }: CancelledVisitsProps) {
  const later = visits.filter((visit) => !isOfRelative(visit) && Date.parse(visit.ends_at) > erasesAtMs);
  return (
    <ListedVisits visits={later}>
      {t('These appointments are cancelled when your account is deleted:')}
    </ListedVisits>
  );
}

interface ListedVisitsProps {
  readonly visits: readonly Visit[];
  /** What becomes of them. */
  readonly children: ReactNode;
}

function ListedVisits({ visits, children }: ListedVisitsProps) {
  if (visits.length === 0) return null;
  return (
    <>
      <p className="banner doubtful">{children}</p>
      <ul className="rows">
        {visits.map((visit) => (
          <li key={visit.id}>
            <VisitSummary visit={visit} showsCustomer={isOfRelative(visit)} />
            <Link to={`/visit/${visit.id}`}>{t('Reschedule or cancel')}</Link>
          </li>
        ))}
      </ul>
    </>
  );
}
