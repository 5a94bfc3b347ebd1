import { Form, type FormValues, SubmitButton, TextArea } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { bookingApi } from '../session/clients.ts';
import { asSeen, type VisitFormProps } from './seen.ts';

export function StaffNoteForm({ visit, settle }: VisitFormProps) {
  const seen = { ...asSeen(visit).seen, staff_note: visit.staff_note ?? '' };
  const save = ({ staff_note = '' }: FormValues): Promise<void> =>
    settle(bookingApi.saveStaffNote({ id: visit.id, staff_note, seen }));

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
