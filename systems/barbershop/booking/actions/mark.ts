import type { StaffAction } from '../../contracts/desk.ts';
import { refusalError } from '../../responses.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import { type Announcement, appointmentTransitions } from '../core/transitions.ts';
import type { BookingTransaction } from '../store/database.ts';
import { closeOffer } from '../store/waiting.ts';
import { restorePlannedTime } from './amend.ts';
import { confirmAtDesk } from './book-at-desk.ts';
import { requireUnlocked } from './books.ts';
import { updateAppointment } from './changes.ts';
import { requireStillOffered } from './conflicts.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import type { DeskAccess } from './desk-access.ts';
import { requestTransition } from './lifecycle.ts';

export async function markAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  action: StaffAction,
  { reason, tellsCustomer = true }: Announcement,
  access: DeskAccess,
  context: BookingContext,
): Promise<Appointment> {
  if (action === 'confirmHold')
    return confirmAtDesk(tx, await endHold(tx, appointment, access, context), context, tellsCustomer);
  if (appointment.stars !== null) throw refusalError('rated_visit');
  await requireUnlocked(tx, appointment, context);

  if (action === 'undo') await restorePlannedTime(tx, appointment);
  const isRefusal = action === 'cancel' || action === 'decline';
  const transition = { ...appointmentTransitions[action], tellsCustomer, ...(isRefusal && { reason }) };
  return requestTransition(tx, appointment, transition, { by: 'staff', mode: access.roster.mode }, context);
}

/** Nobody has opened the link, so a guest's address stays unverified, and their record joins no other. */
async function endHold(
  tx: BookingTransaction,
  hold: Appointment,
  { roster }: DeskAccess,
  context: BookingContext,
): Promise<Appointment> {
  if (!isHold(hold)) throw refusalError('not_a_hold', hold.state);
  await requireStillOffered(tx, hold, roster, nowMsOf(context));
  await closeOffer(tx, hold);
  return updateAppointment(tx, hold, { heldUntilMs: null, heldBy: null });
}
