import { type ReactNode, useCallback, useState } from 'react';
import type { StaffAction } from '../../contracts/desk.ts';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { ActionButton, DialogButton } from '../actions.tsx';
import { CustomerContact } from '../contact.tsx';
import { SamePersonNotice } from '../customers/merge.tsx';
import { CancelReasonField, Checkbox, Form, type FormValues, SubmitButton } from '../form.tsx';
import { t } from '../language.ts';
import { Link } from '../link.tsx';
import { Modal } from '../modal.tsx';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { nameText, whenText } from '../shop-format.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { VisitSummary } from '../visits/summary.tsx';
import { AmendForm } from './amend-form.tsx';
import { isLocked } from './books.ts';
import { useNow } from './grid/use-grid-view.ts';
import { MoveForm } from './move-form.tsx';
import { explainOverlap } from './placement-form.tsx';
import { SeriesForm } from './series-form.tsx';
import { StaffNoteForm } from './staff-note-form.tsx';
import { Telling, tellingIn } from './telling.tsx';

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
  readonly visit: Visit;
  readonly close: () => void;
}

type Task = 'move' | 'amend' | 'repeat' | 'note';

/** An appointment as the staff see it. */
export function VisitDialog({
  visit,
  close,
  hasClash,
}: VisitDialogProps & { readonly hasClash?: boolean }) {
  const { customer_id: customerId } = visit;
  const [task, begin] = useState<Task>();
  const customer = useAsyncValue(
    useCallback(() => bookingApi.customer({ id: customerId }), [customerId]),
  ).value;

  const telling = <Telling customer={customer} isMailed={visit.held_until === null} />;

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
      {task === undefined && <Actions {...{ visit, close, begin, telling }} />}
      {task === 'note' && <StaffNoteForm visit={visit} done={close} />}
      {task === 'amend' && <AmendForm visit={visit} customer={customer} done={close} />}
      {task === 'repeat' && <SeriesForm visit={visit} done={close} />}
      {task === 'move' && <MoveForm visit={visit} telling={telling} done={close} />}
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

interface ActionsProps extends VisitDialogProps {
  readonly begin: (task: Task) => void;
  /** Says how the customer hears of a change. */
  readonly telling: ReactNode;
}

function Actions({ visit, close, begin, telling }: ActionsProps) {
  const { id, state, held_until: heldUntil } = visit;
  const mark = (action: StaffAction): Promise<void> =>
    bookingApi.mark({ id, action }).then(close, explainOverlap);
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

  function refuse(fields: FormValues): Promise<void> {
    const request = { id, reason: fields.cancel_reason, ...tellingIn(fields) };
    if ('following' in fields) return bookingApi.cancelSeries(request).then(close);
    return bookingApi
      .mark({ ...request, action: state === 'requested' ? 'decline' : 'cancel' })
      .then(close);
  }

  return (
    <div className="buttons">
      {!isTooEarly &&
        !isLocked(visit) &&
        actions?.map(([action, label], index) => (
          <ActionButton key={action} className={index === 0 ? 'main' : ''} run={() => mark(action)}>
            {t(label)}
          </ActionButton>
        ))}
      {isOpen && !isHeld && (
        <button type="button" onClick={() => begin('move')}>
          {t('Move')}
        </button>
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
          {() => (
            <Form send={refuse}>
              {telling}
              {visit.series_id !== null && (
                <Checkbox name="following">{t('Also cancel all later visits of this series')}</Checkbox>
              )}
              {!isHeld && <CancelReasonField />}
              <SubmitButton>
                {state === 'requested' ? t('Yes, decline') : t('Yes, cancel appointment')}
              </SubmitButton>
            </Form>
          )}
        </DialogButton>
      )}
    </div>
  );
}
