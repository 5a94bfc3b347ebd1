import type { Roster } from '../../contracts/access.ts';
import type { ExpectedTerms } from '../../contracts/visits.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { enforce, refusalError } from '../../responses.ts';
import type { Appointment } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import { orderToReschedule } from '../core/orders.ts';
import { checkExpectedTerms } from '../core/quotes.ts';
import { type Announcement, checkCutoff, checkMovable, checkNotBegun } from '../core/transitions.ts';
import { limits } from '../limits.ts';
import { readCatalog, readSettings } from '../store/catalog.ts';
import type { BookingTransaction } from '../store/database.ts';
import type { CustomerContext } from './admission.ts';
import { requireNotBlocked } from './block.ts';
import { placeOnline } from './book.ts';
import { enqueueBarberMail, enqueueChangeMail, updateAppointment, wakeWaitingList } from './changes.ts';
import { type ChangeContext, nowMsOf } from './context.ts';
import { postNotice } from './notices.ts';
import { cancelReminder, scheduleAppointmentReminder } from './reminders.ts';
import { endWaitsServedBy } from './served-waits.ts';

/** One row changes and keeps its state, so a customer never has both times or neither. */
export async function moveAppointment(
  tx: BookingTransaction,
  appointment: Appointment,
  to: Placement,
  context: ChangeContext,
  { tellsCustomer = true }: Announcement = {},
): Promise<void> {
  const { host } = context;
  if (to.startsAtMs === appointment.startsAtMs && to.employeeId === appointment.employeeId) return;

  const moved = await updateAppointment(tx, appointment, {
    employeeId: to.employeeId,
    startsAtMs: to.startsAtMs,
    endsAtMs: to.endsAtMs,
    timeZone: to.timeZone,
    price: to.price,
    currency: to.currency,
    cleanupMs: to.cleanupMs,
    servicesJson: to.servicesJson,
    revision: appointment.revision + (tellsCustomer ? 1 : 0),
  });
  await cancelReminder(tx, moved);
  if (moved.state === 'confirmed') await scheduleAppointmentReminder(tx, moved, host.clock);
  if (tellsCustomer) {
    await postNotice(tx, moved, 'moved', context);
    await enqueueChangeMail(tx, appointment, moved);
    await endWaitsServedBy(tx, [moved], appointment);
  }

  const hasNewBarber = moved.employeeId !== appointment.employeeId;
  if (hasNewBarber) await enqueueBarberMail(tx, appointment, 'reassigned', context);
  await enqueueBarberMail(tx, moved, hasNewBarber ? 'booked' : 'changed', context);
  await wakeWaitingList(tx);
}

interface WantedMove {
  readonly startsAtMs: number;
  readonly employeeId: number | undefined;
  readonly expected: ExpectedTerms;
}

export async function moveOnline(
  tx: BookingTransaction,
  appointment: Appointment,
  { startsAtMs, employeeId, expected }: WantedMove,
  roster: Roster,
  context: CustomerContext,
): Promise<void> {
  enforce(checkMovable(appointment) ?? checkNotBegun(appointment, nowMsOf(context)));
  if (startsAtMs === appointment.startsAtMs && employeeId === undefined) return;
  if (appointment.revision >= limits.customerRevisionsMax) throw refusalError('moved_too_often');

  await requireNotBlocked(tx, appointment.customerId);
  enforce(checkCutoff(appointment, await readSettings(tx), nowMsOf(context)));
  const order = enforce(orderToReschedule(await readCatalog(tx, roster), appointment, employeeId));
  const placement = await placeOnline(tx, order, startsAtMs, context);
  enforce(checkExpectedTerms(placement, expected));
  await context.guard.check(tx, [userLockKey(placement.employeeId)]);
  await moveAppointment(tx, appointment, placement, context);
}
