import { useCallback, useState } from 'react';
import type { Customer, MergePreview } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import { DialogButton } from '../controls/actions.tsx';
import { Checkbox, ErrorMessage, Form, FormField, SubmitButton } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { CustomerContact } from '../shop/contact.tsx';
import { KnownCustomers } from './known-customers.tsx';

interface MergeProps {
  readonly customer: Customer;
  readonly merged: (customer: Customer) => void;
}

/** Offers to merge a customer with each of the records that are likely theirs. */
export function SamePersonNotice({
  others,
  ...props
}: MergeProps & { readonly others: readonly Customer[] }) {
  return others.map((other) => (
    <div key={other.id} className="card heading">
      <p className="note">
        <b>{t('Same person?')}</b>
        <br />
        <Link to={`/customers/${other.id}`}>{other.name}</Link> · <CustomerContact customer={other} />
      </p>
      <DialogButton label={t('Merge …')} title={t('Merge two records')}>
        {() => <MergeReview {...props} other={other} />}
      </DialogButton>
    </div>
  ));
}

export function MergeButton({ customer, merged }: MergeProps) {
  return (
    <DialogButton label={t('Merge with another record')} title={t('Merge two records')}>
      {(close) => (
        <MergeSearch
          customer={customer}
          merged={(kept) => {
            close();
            merged(kept);
          }}
        />
      )}
    </DialogButton>
  );
}

function MergeSearch(props: MergeProps) {
  const [text, setText] = useState(props.customer.name);
  const [other, setOther] = useState<Customer>();
  if (other !== undefined) return <MergeReview {...props} other={other} />;

  return (
    <>
      <FormField
        label={t('Search by name, phone or email')}
        name="text"
        type="search"
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
      <KnownCustomers text={text} exceptId={props.customer.id} pick={setOther} />
    </>
  );
}

function MergeReview({ customer, other, merged }: MergeProps & { readonly other: Customer }) {
  const [pair, setPair] = useState({ id: customer.id, other_id: other.id });
  const loaded = useAsyncValue(
    useCallback(() => bookingApi.previewMerge(pair).catch(userFacingErrorMessageOf), [pair]),
  );
  const preview = loaded.value;
  if (preview === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const canChoose = isGuest(customer.id) && isGuest(other.id);
  return (
    <>
      {typeof preview === 'string' ? (
        <ErrorMessage>{preview}</ErrorMessage>
      ) : (
        <Form
          key={preview.access}
          send={() => bookingApi.mergeCustomers({ ...pair, known_access: preview.access }).then(merged)}
        >
          <MergeConsequences preview={preview} />
          <SubmitButton>{t('Yes, merge')}</SubmitButton>
        </Form>
      )}
      {canChoose && (
        <button type="button" onClick={() => setPair({ id: pair.other_id, other_id: pair.id })}>
          {t('Keep the other record’s details instead')}
        </button>
      )}
    </>
  );
}

function MergeConsequences({ preview }: { readonly preview: MergePreview }) {
  const { customer, account, dropped_email: droppedEmail } = preview;
  const accountText = account && t('Account “{name}”', { name: account.username ?? account.name });
  const access = [accountText, customer.email].filter(Boolean).join(', ');

  return (
    <>
      <div className="card summary">
        <p className="name">{customer.name}</p>
        <p>
          <CustomerContact customer={customer} />
        </p>
        <p>{t('Visits: {count, number}', { count: preview.visit_count })}</p>
        {customer.notes !== '' && (
          <p className="note">{t('For staff: {note}', { note: customer.notes })}</p>
        )}
        {customer.is_blocked && <p>{t('This customer is blocked, and cannot book online.')}</p>}
      </div>
      {droppedEmail !== null && (
        <p>{t('The links and remembered devices of {email} end.', { email: droppedEmail })}</p>
      )}
      {preview.uninvited_barbers.length > 0 && (
        <p className="banner doubtful">
          {t('Barbers who were not invited can then read these details and notes: {names}', {
            names: preview.uninvited_barbers.join(', '),
          })}
        </p>
      )}
      {preview.access !== '' && (
        <>
          <p className="banner doubtful">
            {t('{access} can then see and change all of these visits.', { access })}{' '}
            {t('Anybody can type a name and a phone number, so ask the customer.')}
          </p>
          <Checkbox required>
            {t('I know that this belongs to the customer: {access}', { access })}
          </Checkbox>
        </>
      )}
      <p>
        {t('This cannot be undone.')} {t('Make a backup first.')}
      </p>
    </>
  );
}
