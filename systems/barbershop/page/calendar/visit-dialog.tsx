import { useCallback, useState } from 'react';
import type { StaffAction } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { ActionButton, ConfirmButton } from '../actions.tsx';
import { contactText } from '../customers/customers.tsx';
import { Link } from '../link.tsx';
import { Modal } from '../modal.tsx';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { dateOf, inShop, whenText } from '../shop-format.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { VisitSummary } from '../visits/summary.tsx';
import { PlacementForm, timeFieldValueOf } from './placement-form.tsx';

const actionsByState: Partial<Record<Visit['state'], readonly (readonly [StaffAction, string])[]>> = {
  requested: [['confirm', 'Confirm']],
  confirmed: [
    ['complete', 'Complete'],
    ['noShow', 'No-show'],
  ],
  completed: [['undo', 'Undo completion']],
  no_show: [['undo', 'Undo no-show']],
};

/** An appointment as the staff see it. */
export function VisitDialog({ visit, close }: { readonly visit: Visit; readonly close: () => void }) {
  const { id, state, customer_id: customerId } = visit;
  const { mail } = useShop();
  const [isMoving, setMoving] = useState(false);
  const customer = useAsyncValue(
    useCallback(() => bookingApi.customer({ id: customerId }), [customerId]),
  ).value;
  const mark = (action: StaffAction) => () => bookingApi.mark({ id, action }).then(close);

  const isHeld = visit.held_until !== null;
  const isOpen = state === 'requested' || state === 'confirmed';
  const start = inShop(visit.starts_at);
  const telling =
    customer?.email && mail !== 'off' && !isHeld
      ? 'The customer gets a mail.'
      : 'The customer gets no mail.';

  return (
    <Modal title={visit.customer} close={close}>
      <VisitSummary visit={visit} />
      {visit.cleanup_minutes > 0 && <small>Then {visit.cleanup_minutes} minutes of clean-up.</small>}
      {visit.held_until && <p>The customer can confirm until {whenText(visit.held_until)}.</p>}
      <p>
        {customer && contactText(customer)} · <Link to={`/customers/${customerId}`}>Customer details</Link>
      </p>
      {customer?.notes && <p className="banner note">{customer.notes}</p>}
      {isMoving ? (
        <PlacementForm
          action="Move appointment"
          barberId={visit.employee_id}
          date={dateOf(start)}
          time={timeFieldValueOf(start)}
          send={(placement) => bookingApi.move({ ...placement, id }).then(close)}
        >
          <p>{telling}</p>
        </PlacementForm>
      ) : (
        <div className="buttons">
          {!isHeld &&
            actionsByState[state]?.map(([action, label], index) => (
              <ActionButton key={action} className={index === 0 ? 'main' : ''} run={mark(action)}>
                {label}
              </ActionButton>
            ))}
          {isOpen && !isHeld && (
            <button type="button" onClick={() => setMoving(true)}>
              Move
            </button>
          )}
          {state === 'requested' && (
            <ConfirmButton label="Decline" run={mark('decline')}>
              {telling}
            </ConfirmButton>
          )}
          {state === 'confirmed' && (
            <ConfirmButton label="Cancel appointment" run={mark('cancel')}>
              {telling}
            </ConfirmButton>
          )}
        </div>
      )}
    </Modal>
  );
}
