import { useCallback, useState } from 'react';
import { FormField } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../controls/notice.tsx';
import { SamePersonNotice } from '../desk/merge.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { CustomerContact } from '../shop/contact.tsx';
import { PageHeading } from '../shop/title.tsx';

export function CustomersPage() {
  const [text, setText] = useState('');
  const loaded = useAsyncValue(useCallback(() => bookingApi.customers({ text }), [text]));
  return (
    <div className="sheet stack">
      <PageHeading>{t('Customers')}</PageHeading>
      <Duplicates merged={loaded.reload} />
      <FormField
        label={t('Search by name, phone or email')}
        name="text"
        type="search"
        required={false}
        hint={t('The first 50 matches are shown.')}
        onChange={({ target }) => setText(target.value)}
      />
      {(loaded.value === undefined || loaded.hasFailed) && <LoadingPlaceholder loaded={loaded} />}
      {loaded.value?.length === 0 && (
        <EmptyStateNotice>
          {text === '' ? t('Customers appear here with their first booking.') : t('No customer matches.')}
        </EmptyStateNotice>
      )}
      <ul className="rows">
        {loaded.value?.map((each) => (
          <li key={each.id}>
            <Link to={`/customers/${each.id}`}>{each.name}</Link>
            <small>
              {each.is_blocked && `${t('Blocked')} · `}
              <CustomerContact customer={each} />
            </small>
          </li>
        ))}
      </ul>
    </div>
  );
}

function Duplicates({ merged }: { readonly merged: () => void }) {
  const { value: pairs = [], reload } = useAsyncValue(bookingApi.duplicates);
  if (pairs.length === 0) return null;

  function refresh(): void {
    reload();
    merged();
  }

  return (
    <details>
      <summary>
        {t('Records that may be the same person: {count, number}', { count: pairs.length })}
      </summary>
      <div className="stack">
        {pairs.map(([customer, other]) => (
          <SamePersonNotice key={other.id} customer={customer} others={[other]} merged={refresh} />
        ))}
      </div>
    </details>
  );
}
