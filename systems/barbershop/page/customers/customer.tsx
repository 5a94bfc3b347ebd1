import { useCallback, useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { ActionButton, ConfirmButton, DialogButton } from '../actions.tsx';
import { navigate } from '../address.ts';
import { NewBookingForm } from '../calendar/new-booking.tsx';
import { VisitDialog } from '../calendar/visit-dialog.tsx';
import { PhoneLink } from '../contact.tsx';
import { Form, FormField, type FormValues, SubmitButton, TextArea } from '../form.tsx';
import { t } from '../language.ts';
import { LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import { requestDeletion } from '../session/deletion.ts';
import type { Session } from '../session/session.ts';
import { PasswordLinkButton } from '../settings/team.tsx';
import { useShop } from '../shop.tsx';
import { shopToday } from '../shop-format.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { VisitSummary } from '../visits/summary.tsx';
import { BlockButton } from './block.tsx';
import { MergeButton, SamePersonNotice } from './merge.tsx';

export function CustomerPage({ id, session }: { readonly id: number; readonly session: Session }) {
  const loaded = useAsyncValue(useCallback(() => bookingApi.customer({ id }), [id]));
  const [opened, setOpened] = useState<Visit>();
  const { value: customer, reload } = loaded;
  if (customer === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder loaded={loaded} />
      </div>
    );

  return (
    <div className="sheet stack">
      <div className="heading">
        <PageHeading>{customer.name}</PageHeading>
        <DialogButton label={t('New booking')} title={t('New booking')} className="main">
          {(close) => (
            <NewBookingForm
              date={shopToday()}
              customer={customer}
              done={() => {
                close();
                reload();
              }}
            />
          )}
        </DialogButton>
      </div>
      {customer.phone !== '' && (
        <p>
          <PhoneLink phone={customer.phone} />
        </p>
      )}
      {customer.is_blocked && (
        <p className="banner">{t('This customer is blocked, and cannot book online.')}</p>
      )}
      <Details customer={customer} mergeCandidates={customer.merge_candidates} changed={reload} />
      <h2>{t('Visits')}</h2>
      <ul className="rows">
        {customer.visits.map((visit) => (
          <li key={visit.id}>
            <VisitSummary visit={visit} />
            <button type="button" onClick={() => setOpened(visit)}>
              {t('Open')}
            </button>
          </li>
        ))}
      </ul>
      {opened && (
        <VisitDialog
          visit={opened}
          close={() => {
            setOpened(undefined);
            reload();
          }}
        />
      )}
      {session.userType === 'admin' && <OwnerActions customer={customer} changed={reload} />}
    </div>
  );
}

function OwnerActions({
  customer,
  changed,
}: {
  readonly customer: Customer;
  readonly changed: () => void;
}) {
  const { id } = customer;
  const { mode } = useShop();
  const hasAccount = !isGuest(id);
  const lost = hasAccount
    ? t('This deletes their account, chats, details and notes.')
    : t('This deletes their details and notes.');
  const fateOfVisits =
    mode === 'managed'
      ? t('Past visits stay in the books without a name.')
      : t('Past visits are deleted too.');
  const erase = (): Promise<unknown> =>
    hasAccount ? requestDeletion({ id }) : bookingApi.eraseGuest({ id });

  return (
    <div className="buttons">
      {hasAccount && <PasswordLinkButton userId={id} />}
      <ActionButton run={async () => (await import('../transfer/downloads.ts')).downloadCustomer(id)}>
        {t('Export data')}
      </ActionButton>
      <BlockButton customer={customer} changed={changed} />
      <ConfirmButton
        label={t('Delete customer')}
        yes={t('Yes, delete customer')}
        run={() => erase().then(() => navigate('/customers'))}
      >
        {lost} {fateOfVisits} {t('This cannot be undone.')}
      </ConfirmButton>
    </div>
  );
}

interface DetailsProps {
  readonly customer: Customer;
  readonly mergeCandidates: readonly Customer[];
  readonly changed: () => void;
}

function Details({ customer, mergeCandidates, changed }: DetailsProps) {
  // After a merge the form starts anew, or saving it would overwrite what the merge has added.
  const [form, setForm] = useState({ version: 0, customer });

  function merged(kept: Customer): void {
    if (kept.id !== customer.id) navigate(`/customers/${kept.id}`);
    else changed();
    setForm({ version: form.version + 1, customer: kept });
  }

  return (
    <>
      <DetailsForm key={form.version} customer={form.customer} saved={changed} />
      <SamePersonNotice customer={customer} others={mergeCandidates} merged={merged} />
      <div className="buttons">
        <MergeButton customer={customer} merged={merged} />
      </div>
    </>
  );
}

function DetailsForm({ customer, saved }: { readonly customer: Customer; readonly saved: () => void }) {
  const hasAccount = !isGuest(customer.id);
  const save = ({ name = '', email, phone, notes = '' }: FormValues): Promise<void> =>
    bookingApi.saveCustomer({ id: customer.id, name, email: email || null, phone, notes }).then(saved);
  return (
    <Form send={save} savedText={t('Saved.')}>
      <FormField
        label={t('Name')}
        name="name"
        defaultValue={customer.name}
        readOnly={hasAccount}
        hint={hasAccount ? t('The name and the email address come from their account.') : undefined}
      />
      <div className="pair">
        <FormField
          label={t('Phone')}
          name="phone"
          type="tel"
          required={false}
          defaultValue={customer.phone}
        />
        <FormField
          label={t('Email')}
          name="email"
          type="email"
          required={false}
          defaultValue={customer.email ?? ''}
          readOnly={hasAccount}
        />
      </div>
      <TextArea
        label={t('Notes (only staff see them)')}
        name="notes"
        rows={3}
        defaultValue={customer.notes}
      />
      <SubmitButton>{t('Save customer')}</SubmitButton>
    </Form>
  );
}
