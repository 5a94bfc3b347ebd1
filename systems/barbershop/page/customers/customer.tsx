import { useCallback, useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import { ActionButton, ConfirmButton, DialogButton } from '../controls/actions.tsx';
import { Form, FormField, type FormValues, SubmitButton, TextArea } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { MergeButton, SamePersonNotice } from '../desk/merge.tsx';
import { NewBookingForm } from '../desk/new-booking.tsx';
import { VisitDialog } from '../desk/visit-dialog.tsx';
import { navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { requestDeletion } from '../session/deletion.ts';
import type { Session } from '../session/session.ts';
import { PasswordLinkButton } from '../settings/team.tsx';
import { CustomerContact } from '../shop/contact.tsx';
import { useShop } from '../shop/shop.tsx';
import { shopToday } from '../shop/shop-format.ts';
import { CustomerTextSwitch } from '../shop/text-switch.tsx';
import { PageHeading } from '../shop/title.tsx';
import { VisitSummary } from '../shop/visit-summary.tsx';
import { BlockButton } from './block.tsx';
import { CustomerOverview, historyOf } from './overview.tsx';

export function CustomerPage({ id, session }: { readonly id: number; readonly session: Session }) {
  const loaded = useAsyncValue(useCallback(() => bookingApi.customer({ id }), [id]));
  const [openedId, open] = useState<number>();
  const { value: customer, reload } = loaded;
  if (customer === undefined)
    return (
      <div className="sheet">
        <LoadingPlaceholder loaded={loaded} />
      </div>
    );

  const { last, next } = historyOf(customer.visits);
  const opened = customer.visits.find((visit) => visit.id === openedId);
  const like = last ?? next;
  const bookingLabel = like === undefined ? t('New booking') : t('Book again');
  const closeAndReload = (close: () => void) => (): void => {
    close();
    reload();
  };
  const merged = (kept: Customer): void => (kept.id === id ? reload() : navigate(`/customers/${kept.id}`));

  return (
    <div className="sheet stack">
      <div className="heading">
        <div>
          <PageHeading>{customer.name}</PageHeading>
          <p className="lead">
            <CustomerContact customer={customer} />
          </p>
        </div>
        <div className="buttons">
          <DialogButton label={bookingLabel} title={t('New booking')} className="main">
            {(close) => (
              <NewBookingForm
                date={shopToday()}
                customer={customer}
                like={like}
                done={closeAndReload(close)}
              />
            )}
          </DialogButton>
          <DialogButton label={t('Edit')} title={customer.name}>
            {(close) => <DetailsForm customer={customer} reload={reload} saved={close} />}
          </DialogButton>
        </div>
      </div>
      {customer.is_blocked && (
        <p className="banner">{t('This customer is blocked, and cannot book online.')}</p>
      )}
      <CustomerOverview visits={customer.visits} open={(visit) => open(visit.id)} />
      {customer.notes !== '' && (
        <div className="banner">
          <small>{t('Notes (only staff see them)')}</small>
          <p className="note">{customer.notes}</p>
        </div>
      )}
      <CustomerTextSwitch key={customer.phone} id={id} />
      <SamePersonNotice customer={customer} others={customer.merge_candidates} merged={merged} />
      {customer.visits.length > 0 && <h2>{t('Visits')}</h2>}
      <ul className="rows">
        {customer.visits.map((visit) => (
          <li key={visit.id}>
            <VisitSummary visit={visit} />
            <button type="button" onClick={() => open(visit.id)}>
              {t('Open')}
            </button>
          </li>
        ))}
      </ul>
      {opened && (
        <VisitDialog
          visit={opened}
          reload={reload}
          close={() => {
            open(undefined);
            reload();
          }}
        />
      )}
      <div className="buttons">
        <MergeButton customer={customer} merged={merged} />
        {session.userType === 'admin' && <OwnerActions customer={customer} changed={reload} />}
      </div>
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
    <>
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
    </>
  );
}

interface DetailsFormProps {
  readonly customer: Customer;
  readonly reload: () => void;
  readonly saved: () => void;
}

/** After a refusal the typed text stays, and the page behind the form shows the present details. */
function DetailsForm({ customer: present, reload, saved }: DetailsFormProps) {
  const [customer] = useState(present);
  const hasAccount = !isGuest(customer.id);
  const seen = { name: customer.name, email: customer.email, phone: customer.phone, notes: customer.notes };
  const save = ({ name = '', email, phone, notes = '' }: FormValues): Promise<void> =>
    bookingApi
      .saveCustomer({ id: customer.id, name, email: email || null, phone, notes, seen })
      .then(saved)
      .finally(reload);

  return (
    <Form send={save}>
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
