import type { Visit } from '../../contracts/visits.ts';
import { Form, type FormValues, SubmitButton, TextArea } from '../form.tsx';
import { t } from '../language.ts';
import { bookingApi } from '../session/clients.ts';

export function StaffNoteForm({ visit, done }: { readonly visit: Visit; readonly done: () => void }) {
  const save = ({ staff_note = '' }: FormValues): Promise<void> =>
    bookingApi.saveStaffNote({ id: visit.id, staff_note }).then(done);

  return (
    <Form send={save}>
      <TextArea
        label={t('Notes (only staff see them)')}
        name="staff_note"
        rows={3}
        defaultValue={visit.staff_note}
        autoFocus
      />
      <SubmitButton>{t('Save changes')}</SubmitButton>
    </Form>
  );
}
