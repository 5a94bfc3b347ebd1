import { HoldfastError } from 'holdfast/client';
import { useState } from 'react';
import type { Visit } from '../../contracts/visits.ts';
import { Form, type FormValues, SubmitButton, TextArea } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { bookingApi } from '../session/clients.ts';
import { asSeen, isChangedMeanwhile } from './seen.ts';

interface StaffNoteFormProps {
  /** The visit as it is now, whose note the dialog shows. */
  readonly visit: Visit;
  readonly reload: () => void;
  readonly saved: () => void;
}

/** After a conflict the typed text stays, and the user can save it over the note that they now see. */
export function StaffNoteForm({ visit, reload, saved }: StaffNoteFormProps) {
  const [opened] = useState(visit);
  const [wasOvertaken, setWasOvertaken] = useState(false);

  async function save({ staff_note = '' }: FormValues): Promise<void> {
    const known = wasOvertaken ? visit : opened;
    const seen = { ...asSeen(known).seen, staff_note: known.staff_note ?? '' };
    try {
      await bookingApi.saveStaffNote({ id: visit.id, staff_note, seen });
      saved();
    } catch (error) {
      if (!isChangedMeanwhile(error)) throw error;
      setWasOvertaken(true);
      reload();
      throw new HoldfastError(
        'aborted',
        t('Somebody else has just changed this note. Theirs is shown above. Save again to replace it.'),
      );
    }
  }

  return (
    <Form send={save}>
      <TextArea
        label={t('Notes (only staff see them)')}
        name="staff_note"
        rows={3}
        defaultValue={opened.staff_note}
        autoFocus
      />
      <SubmitButton>{t('Save changes')}</SubmitButton>
    </Form>
  );
}
