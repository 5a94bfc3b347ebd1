import { ActionButton, ConfirmButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { transferApi } from './client.ts';
import { downloadAppointments, downloadCustomers } from './downloads.ts';
import { Import } from './import.tsx';

/** The owner moves a shop in or out. */
export function Transfer() {
  const { value: formerBarbers = [], reload } = useAsyncValue(transferApi.formerBarbers);
  const { value: notes, reload: recountNotes } = useAsyncValue(transferApi.importedNotes);
  const { value: unreminded, reload: recountUnreminded } = useAsyncValue(transferApi.unremindedImports);

  function stored(): void {
    reload();
    recountNotes();
    recountUnreminded();
  }

  return (
    <>
      <h2>{t('Import')}</h2>
      {notes !== undefined && notes.count > 0 && (
        <div className="card stack">
          <p>{t('Imported visits with a note that their customer can read: {count, number}.', notes)}</p>
          <ConfirmButton
            label={t('Hide imported notes')}
            yes={t('Yes, hide the notes')}
            run={() => transferApi.hideImportedNotes().then(recountNotes)}
          >
            {t('They become staff notes, which only the calendar shows.')} {t('This cannot be undone.')}
          </ConfirmButton>
        </div>
      )}
      {unreminded !== undefined && unreminded.count > 0 && (
        <div className="card stack">
          <p>
            {t('Imported visits that may get no reminder: {count, number}.', unreminded)}{' '}
            {t('Your old program may still send its own reminders. Turn them off there.')}
          </p>
          <ActionButton run={() => transferApi.remindImports().then(recountUnreminded)}>
            {t('Remind customers of their upcoming visits')}
          </ActionButton>
        </div>
      )}
      <Import stored={stored} />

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
