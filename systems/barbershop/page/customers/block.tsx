import { useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import type { ChangeResult } from '../../contracts/shop.ts';
import type { PhoneCall } from '../../contracts/visits.ts';
import { ActionButton, DialogButton } from '../controls/actions.tsx';
import { CancelReasonField, Checkbox, Form, type FormValues, SubmitButton } from '../controls/form.tsx';
import { Modal } from '../controls/modal.tsx';
import { t } from '../foundation/language.ts';
import { bookingApi } from '../session/clients.ts';
import { CancelChoice, showPhoneCalls } from '../settings/collisions.tsx';

interface BlockButtonProps {
  readonly customer: Customer;
  readonly changed: () => void;
}

/** Blocks a customer, and then asks about the bookings of those who share their address or account. */
export function BlockButton({ customer: { id, is_blocked: isBlocked }, changed }: BlockButtonProps) {
  const [blocked, setBlocked] = useState<Omit<ChangeResult, 'is_saved'>>();

  function finish(furtherCalls: readonly PhoneCall[]): void {
    showPhoneCalls({ to_phone: [...(blocked?.to_phone ?? []), ...furtherCalls] });
    setBlocked(undefined);
    changed();
  }

  async function block(fields: FormValues): Promise<void> {
    const result = await bookingApi.blockCustomer({ id, cancel_upcoming: 'cancel' in fields });
    if (result.collisions.length > 0) setBlocked(result);
    else finish(result.to_phone);
  }

  async function cancelTicked({ cancel_reason, ...ticked }: FormValues): Promise<void> {
    const cancel_ids = Object.keys(ticked).map(Number);
    const result = await bookingApi.blockCustomer({
      id,
      cancel_upcoming: false,
      cancel_ids,
      cancel_reason,
    });
    finish(result.to_phone);
  }

  if (blocked !== undefined)
    return (
      <Modal title={t('This change affects bookings')} close={() => finish([])}>
        <Form send={cancelTicked}>
          <p>
            {t('The block is saved. These bookings share its address or account.')}{' '}
            {t('Tick those to cancel. The others stay in the calendar, where you can move them.')}
          </p>
          {blocked.collisions.map((visit) => (
            <CancelChoice key={visit.id} visit={visit} />
          ))}
          <CancelReasonField />
          <SubmitButton>{t('Save the change')}</SubmitButton>
        </Form>
      </Modal>
    );

  if (isBlocked)
    return (
      <ActionButton run={() => bookingApi.unblockCustomer({ id }).then(changed)}>
        {t('Unblock')}
      </ActionButton>
    );

  return (
    <DialogButton label={t('Block customer')} title={t('Block customer?')} className="grave">
      {() => (
        <Form send={block}>
          <p>{t('Nobody can then book online with their account or email address. Staff still can.')}</p>
          <Checkbox name="cancel" defaultChecked>
            {t('Cancel their own upcoming bookings')}
          </Checkbox>
          <SubmitButton>{t('Yes, block customer')}</SubmitButton>
        </Form>
      )}
    </DialogButton>
  );
}
