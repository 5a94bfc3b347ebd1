import type { Appointment } from '../core/appointment.ts';

/** The fields that mean something only within one shop. */
type LocalField =
  | 'id'
  | 'transactionId'
  | 'revision'
  | 'quietRevisions'
  | 'token'
  | 'heldUntilMs'
  | 'heldBy'
  | 'bookedFrom'
  | 'requestKey'
  | 'importKey'
  | 'hasReminder'
  | 'plannedLengthMs'
  | 'plannedCleanupMs'
  | 'seriesId';

/** A new field does not compile until it is listed above, or both the import and the export handle it. */
export type TransferredField = Exclude<keyof Appointment, LocalField>;
