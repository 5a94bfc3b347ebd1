import { ActionButton, ConfirmButton } from '../actions.tsx';
import { t } from '../language.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { transferApi } from './client.ts';
import { downloadAppointments, downloadCustomers } from './downloads.ts';
import { Import } from './import.tsx';

/** The owner moves a shop in or out. */
export function Transfer() {
  const { value: formerBarbers = [], reload } = useAsyncValue(transferApi.formerBarbers);
  return (
    <>
      <h2>{t('Import')}</h2>
      <Import stored={reload} />

      <h2>{t('Export')}</h2>
      <p>{t('These files open in a spreadsheet, and can be imported again.')}</p>
      <div className="buttons">
        <ActionButton run={downloadCustomers}>{t('Export customers')}</ActionButton>
        <ActionButton run={() => downloadAppointments()}>{t('Export appointments')}</ActionButton>
      </div>

      {formerBarbers.length > 0 && <h2>{t('Former barbers')}</h2>}
      <ul className="rows">
        {formerBarbers.map(({ id, name }) => (
          <li key={id}>
            <p>{name}</p>
            <ConfirmButton
              label={t('Delete name')}
              yes={t('Yes, delete name')}
              run={() => transferApi.forgetFormerBarber({ id }).then(reload)}
            >
              {t('The visits of {name} stay in the books without a name.', { name })}
            </ConfirmButton>
          </li>
        ))}
      </ul>
    </>
  );
}
