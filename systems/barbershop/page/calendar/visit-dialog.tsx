import { type ReactNode, useCallback, useMemo, useState } from 'react';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../booking/states.ts';
import type { StaffAction } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { ActionButton, DialogButton } from '../actions.tsx';
import { CustomerContact, PhoneLink } from '../contact.tsx';
import { CancelReasonField, Form, SubmitButton } from '../form.tsx';
import { Link } from '../link.tsx';
import { Modal } from '../modal.tsx';
import { bookingApi } from '../session/clients.ts';
import { dateOf, inShop, whenText } from '../shop-format.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { VisitSummary } from '../visits/summary.tsx';
import { AmendForm } from './amend-form.tsx';
import { explainOverlap, PlacementForm, timeFieldValueOf } from './placement-form.tsx';

const actionsByState: Partial<Record<Visit['state'], readonly (readonly [StaffAction, string])[]>> = {
  requested: [['confirm', 'Confirm']],
  confirmed: [
    ['complete', 'Complete'],
    ['noShow', 'No-show'],
  ],
  completed: [['undo', 'Undo completion']],
  no_show: [['undo', 'Undo no-show']],
};

interface VisitDialogProps {
  readonly visit: Visit;
  readonly close: () => void;
}

type Task = 'move' | 'amend';

/** An appointment as the staff see it. */
export function VisitDialog({ visit, close }: VisitDialogProps) {
  const { id, customer_id: customerId } = visit;
  const [task, begin] = useState<Task>();
  const order = useMemo(() => ({ visit_id: id }), [id]);
  const customer = useAsyncValue(
    useCallback(() => bookingApi.customer({ id: customerId }), [customerId]),
  ).value;

  const start = inShop(visit.starts_at);
  const getsMail = customer?.gets_mail && visit.held_until === null;
  const telling = getsMail ? (
    <p>The customer gets a mail.</p>
  ) : (
    <p>
      The customer gets no mail now.
      {customer?.phone && (
        <>
          {' '}
          Call <PhoneLink phone={customer.phone} />.
        </>
      )}
    </p>
  );

  return (
    <Modal title={visit.customer} close={close}>
      <VisitSummary visit={visit} />
      {visit.cleanup_minutes > 0 && <small>Then {visit.cleanup_minutes} minutes of clean-up.</small>}
      {visit.held_until && <p>The customer can confirm until {whenText(visit.held_until)}.</p>}
      {task === undefined && <Actions {...{ visit, close, begin, telling }} />}
      {task === 'amend' && <AmendForm visit={visit} done={close} />}
      {task === 'move' && (
        <PlacementForm
          action="Move appointment"
          order={order}
          barberId={visit.employee_id}
          date={dateOf(start)}
          time={timeFieldValueOf(start)}
          send={(placement) => bookingApi.move({ ...placement, id }).then(close)}
        >
          {telling}
        </PlacementForm>
      )}
      {customer && (
        <p>
          <CustomerContact customer={customer} /> ·{' '}
          <Link to={`/customers/${customerId}`}>Customer details</Link>
        </p>
      )}
      {customer?.notes && <p className="banner note">{customer.notes}</p>}
    </Modal>
  );
}

interface ActionsProps extends VisitDialogProps {
  readonly begin: (task: Task) => void;
  /** Says how the customer hears of a change. */
  readonly telling: ReactNode;
}

function Actions({ visit: { id, state, held_until: heldUntil }, close, begin, telling }: ActionsProps) {
  const mark = (action: StaffAction, reason?: string): Promise<void> =>
    bookingApi.mark({ id, action, reason }).then(close, explainOverlap);
  const isHeld = heldUntil !== null;
  const isOpen = upcomingAppointmentStates.includes(state);
  const actions = isHeld ? ([['confirmHold', 'Confirm for the customer']] as const) : actionsByState[state];
  const refusal = state === 'requested' ? 'Decline' : 'Cancel appointment';

  return (
    <div className="buttons">
      {actions?.map(([action, label], index) => (
        <ActionButton key={action} className={index === 0 ? 'main' : ''} run={() => mark(action)}>
          {label}
        </ActionButton>
      ))}
      {isOpen && !isHeld && (
        <button type="button" onClick={() => begin('move')}>
          Move
        </button>
      )}
      {slotOccupyingStates.includes(state) && !isHeld && (
        <button type="button" onClick={() => begin('amend')}>
          Change
        </button>
      )}
      {isOpen && (
        <DialogButton label={refusal} title={`${refusal}?`} className="grave">
          {() => (
            <Form
              send={(fields) => mark(state === 'requested' ? 'decline' : 'cancel', fields.cancel_reason)}
            >
              {telling}
              {!isHeld && <CancelReasonField />}
              <SubmitButton>{`Yes, ${refusal.toLowerCase()}`}</SubmitButton>
            </Form>
          )}
        </DialogButton>
      )}
    </div>
  );
}
