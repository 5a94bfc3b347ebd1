import { must } from 'holdfast/std';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../contracts/states.ts';
import { enforce, refusalError } from '../../responses.ts';
import { type Appointment, isHold, serviceNamesOf } from '../core/appointment.ts';
import { type Catalog, chosenServices, termsOfServices } from '../core/orders.ts';
import { findOverlap, firmPartsOf, plannedTimeOf, shorteningOf, withCleanup } from '../core/overlap.ts';
import { lengthMsOf, minuteMs } from '../core/periods.ts';
import { writeAppointment } from '../store/appointment-writes.ts';
import { findAppointment, occupiedPeriods } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import { requireUnlocked } from './books.ts';
import { enqueueBarberMail, enqueueChangeMail, updateAppointment, wakeWaitingList } from './changes.ts';
import { type ChangeContext, nowMsOf } from './context.ts';
import { endWaitsServedBy } from './served-waits.ts';

interface ChairTime extends Pick<Appointment, 'employeeId' | 'startsAtMs' | 'endsAtMs' | 'cleanupMs'> {
  /** The appointment that takes the time, unless it is new. */
  readonly id: number | undefined;
}

interface Amendment {
  readonly service_ids?: readonly number[] | undefined;
  readonly minutes?: number | undefined;
  readonly price?: number | undefined;
  readonly tell_customer: boolean;
}

const withoutPlannedTime = { plannedLengthMs: null, plannedCleanupMs: null };

/** Rejects with `taken` if the time is occupied. With `context`, finished visits give up time for it. */
export async function takeChairTime(
  tx: BookingTransaction,
  wanted: ChairTime,
  context?: ChangeContext,
): Promise<void> {
  const nowMs = context && nowMsOf(context);
  const occupied = await occupiedPeriods(tx, [wanted.employeeId], withCleanup(wanted));
  const others = occupied.filter(({ id }) => id !== wanted.id);
  if (findOverlap(firmPartsOf(others, nowMs), wanted) !== undefined) throw refusalError('taken');

  for (const { id } of others) {
    const finished = must(await findAppointment(tx, id), 'the finished visit');
    if (context !== undefined) await requireUnlocked(tx, finished, context);
    await updateAppointment(tx, finished, shorteningOf(finished, wanted.startsAtMs));
  }
}

/** Gives a shortened visit its time back. Rejects with `taken` while another visit has that time. */
export async function restorePlannedTime(tx: BookingTransaction, visit: Appointment): Promise<void> {
  if (visit.plannedLengthMs === null) return;

  const planned = plannedTimeOf(visit);
  await takeChairTime(tx, { ...visit, ...planned });
  await updateAppointment(tx, visit, { ...planned, ...withoutPlannedTime });
}

/** Changes a visit's services, length or price. It may then run past the barber's hours. */
export async function amendAppointment(
  tx: BookingTransaction,
  visit: Appointment,
  { service_ids: serviceIds, minutes, price, tell_customer: tellsCustomer }: Amendment,
  catalog: Catalog,
  context: ChangeContext,
): Promise<void> {
  if (isHold(visit) || !slotOccupyingStates.includes(visit.state)) throw refusalError('not_booked');
  if (serviceIds?.length === 0) throw refusalError('no_service');
  await requireUnlocked(tx, visit, context);

  const terms =
    serviceIds === undefined
      ? { ...visit, durationMs: lengthMsOf(visit) }
      : enforce(
          termsOfServices(enforce(chosenServices(catalog, serviceIds)), visit.employeeId, catalog.settings),
        );
  const endsAtMs = visit.startsAtMs + (minutes === undefined ? terms.durationMs : minutes * minuteMs);
  // The chair of a shortened visit has been passed on, so there is nothing left to clean up.
  const cleanupMs = visit.plannedLengthMs === null ? terms.cleanupMs : visit.cleanupMs;
  const setsLength = minutes !== undefined || serviceIds !== undefined;
  if (setsLength) await takeChairTime(tx, { ...visit, endsAtMs, cleanupMs }, context);

  const amended = await updateAppointment(tx, visit, {
    servicesJson: terms.servicesJson,
    price: price ?? terms.price,
    currency: terms.currency,
    ...(setsLength && { endsAtMs, cleanupMs, ...withoutPlannedTime }),
  });
  await wakeWaitingList(tx);

  const isUpcoming = upcomingAppointmentStates.includes(visit.state) && visit.startsAtMs > nowMsOf(context);
  if (isUpcoming) await announceAmendment(tx, visit, amended, tellsCustomer, context);
}

/**
 * A mail is sent only if something that it states has changed. The customer's states the services and the
 * price, a barber's the services, and neither the length.
 */
async function announceAmendment(
  tx: BookingTransaction,
  before: Appointment,
  after: Appointment,
  tellsCustomer: boolean,
  context: ChangeContext,
): Promise<void> {
  const hasOtherServices = serviceNamesOf(after) !== serviceNamesOf(before);
  const hasOtherPrice = after.price !== before.price || after.currency !== before.currency;
  if (hasOtherServices) await enqueueBarberMail(tx, after, 'changed', context);
  if (!tellsCustomer || !(hasOtherServices || hasOtherPrice)) return;

  // A new revision drops the mails that are still unsent, so it comes only with a mail that replaces them.
  const revised = await writeAppointment(tx, after.id, { revision: after.revision + 1 });
  await enqueueChangeMail(tx, before, revised);
  await endWaitsServedBy(tx, [revised], before);
}
