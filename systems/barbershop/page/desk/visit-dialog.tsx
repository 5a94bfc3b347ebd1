import { useCallback, useState } from 'react';
import type { StaffAction } from '../../contracts/desk.ts';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { ActionButton, DialogButton } from '../controls/actions.tsx';
import {
  CancelReasonField,
  Checkbox,
  ErrorMessage,
  Form,
  type FormValues,
  SubmitButton,
} from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { Modal } from '../controls/modal.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { CustomerContact } from '../shop/contact.tsx';
import { useShop } from '../shop/shop.tsx';
import { nameText, whenText } from '../shop/shop-format.ts';
import { VisitSummary } from '../shop/visit-summary.tsx';
import { AmendForm } from './amend-form.tsx';
import { isLocked } from './books.ts';
import { SamePersonNotice } from './merge.tsx';
import { MoveForm } from './move-form.tsx';
import { explainOverlap } from './placement-form.tsx';
import { asSeen, canMove, isChangedMeanwhile, type VisitFormProps } from './seen.ts';
import { SeriesForm } from './series-form.tsx';
import { StaffNoteForm } from './staff-note-form.tsx';
import { SwapChoice } from './swap-choice.tsx';
import { type ReachableCustomer, Telling, tellingIn } from './telling.tsx';
import { useNow } from './use-now.ts';

const actionsByState: Partial<Record<Visit['state'], readonly (readonly [StaffAction, string])[]>> = {
  requested: [['confirm', translatable('Confirm')]],
  confirmed: [
    ['complete', translatable('Complete')],
    ['noShow', translatable('No-show')],
  ],
  completed: [['undo', translatable('Undo completion')]],
  no_show: [['undo', translatable('Undo no-show')]],
};

interface VisitDialogProps {
  /** The visit as it is now. */
  readonly visit: Visit;
  readonly hasClash?: boolean;
  readonly reload: () => void;
  readonly close: () => void;
}

type TaskKind = 'move' | 'swap' | 'amend' | 'repeat' | 'note';

/** An appointment as the staff see it. */
export function VisitDialog({ visit, hasClash, reload, close }: VisitDialogProps) {
  const { customer_id: customerId } = visit;
  const [task, setTask] = useState<{ readonly kind: TaskKind; readonly seen: Visit }>();
  const [problem, setProblem] = useState('');
  const customer = useAsyncValue(
    useCallback(() => bookingApi.customer({ id: customerId }), [customerId]),
  ).value;

  function begin(kind: TaskKind): void {
    setProblem('');
    setTask({ kind, seen: visit });
  }

  // A form that another desk has overtaken is out of date, so the user starts again from the present visit.
  const settle = (request: Promise<unknown>): Promise<void> =>
    request.then(close, (error: unknown) => {
      if (!isChangedMeanwhile(error)) throw error;
      setProblem(userFacingErrorMessageOf(error));
      setTask(undefined);
      reload();
    });
  const form = { visit: task?.seen ?? visit, settle };

  return (
    <Modal title={nameText(visit.customer)} close={close}>
      <VisitSummary visit={visit} />
      {hasClash && <p className="banner doubtful">{t('Clashes with a private calendar')}</p>}
      {visit.cleanup_minutes > 0 && (
        <small>{t('Then {minutes} minutes of clean-up.', { minutes: visit.cleanup_minutes })}</small>
      )}
      {visit.held_until && (
        <p>{t('The customer can confirm until {when}.', { when: whenText(visit.held_until) })}</p>
      )}
      {visit.series_id !== null && <small>{t('Part of a series.')}</small>}
      {isLocked(visit) && (
        <small>{t('Only an owner can change a finished visit of an earlier day.')}</small>
      )}
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
      {task === undefined && <Actions {...form} customer={customer} begin={begin} />}
      {task?.kind === 'note' && <StaffNoteForm visit={visit} reload={reload} saved={close} />}
      {task?.kind === 'amend' && <AmendForm {...form} customer={customer} />}
      {task?.kind === 'repeat' && <SeriesForm {...form} />}
      {task?.kind === 'move' && <MoveForm {...form} customer={customer} />}
      {task?.kind === 'swap' && <SwapChoice {...form} />}
      {customer && (
        <p>
          <CustomerContact customer={customer} /> ·{' '}
          <Link to={`/customers/${customerId}`}>{t('Customer details')}</Link>
        </p>
      )}
      {customer?.notes && <p className="banner note">{customer.notes}</p>}
      {customer && (
        <SamePersonNotice customer={customer} others={customer.merge_candidates} merged={close} />
      )}
    </Modal>
  );
}

interface ActionsProps extends VisitFormProps {
  readonly customer: ReachableCustomer | undefined;
  readonly begin: (kind: TaskKind) => void;
}

function Actions({ visit, customer, settle, begin }: ActionsProps) {
  const { state, held_until: heldUntil } = visit;
  const mark = (action: StaffAction): Promise<void> =>
    settle(bookingApi.mark({ ...asSeen(visit), action })).catch(explainOverlap);
  const isHeld = heldUntil !== null;
  const isOpen = upcomingAppointmentStates.includes(state);
  const { mode } = useShop();
  const hasBegun = Date.parse(visit.starts_at) <= Date.parse(useNow());
  // A managed shop refuses to mark a visit before it has begun.
  const isTooEarly = mode === 'managed' && state === 'confirmed' && !hasBegun;
  const actions = isHeld
    ? ([['confirmHold', translatable('Confirm for the customer')]] as const)
    : actionsByState[state];
  const refusal = state === 'requested' ? t('Decline') : t('Cancel appointment');

  return (
    <div className="buttons">
      {!isTooEarly &&
        !isLocked(visit) &&
        actions?.map(([action, label], index) => (
          <ActionButton key={action} className={index === 0 ? 'main' : ''} run={() => mark(action)}>
            {t(label)}
          </ActionButton>
        ))}
      {canMove(visit) && (
        <>
          <button type="button" onClick={() => begin('move')}>
            {t('Move')}
          </button>
          <button type="button" onClick={() => begin('swap')}>
            {t('Swap')}
          </button>
        </>
      )}
      {slotOccupyingStates.includes(state) && !isHeld && !isLocked(visit) && (
        <button type="button" onClick={() => begin('amend')}>
          {t('Change')}
        </button>
      )}
      {slotOccupyingStates.includes(state) && state !== 'requested' && (
        <button type="button" onClick={() => begin('repeat')}>
          {t('Repeat')}
        </button>
      )}
      <button type="button" onClick={() => begin('note')}>
        {t('Staff note')}
      </button>
      {isOpen && (
        <DialogButton label={refusal} title={t('{action}?', { action: refusal })} className="grave">
          {(close) => (
            <RefusalForm
              visit={visit}
              customer={customer}
              settle={(request) => settle(request).then(close)}
            />
          )}
        </DialogButton>
      )}
    </div>
  );
}

/** Declines a request, or cancels a confirmed visit. */
function RefusalForm({ visit: present, customer, settle }: Omit<ActionsProps, 'begin'>) {
  const [visit] = useState(present);
  const isRequest = visit.state === 'requested';
  const isHeld = visit.held_until !== null;

  function refuse(fields: FormValues): Promise<void> {
    const request = { ...asSeen(visit), ...tellingIn(fields), reason: fields.cancel_reason };
    if ('following' in fields) return settle(bookingApi.cancelSeries(request));
    return settle(bookingApi.mark({ ...request, action: isRequest ? 'decline' : 'cancel' }));
  }

  return (
    <Form send={refuse}>
      <Telling customer={customer} isMailed={!isHeld} />
      {visit.series_id !== null && (
        <Checkbox name="following">{t('Also cancel all later visits of this series')}</Checkbox>
      )}
      {!isHeld && <CancelReasonField />}
      <SubmitButton>{isRequest ? t('Yes, decline') : t('Yes, cancel appointment')}</SubmitButton>
    </Form>
  );
}
