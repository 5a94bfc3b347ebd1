import { must } from 'holdfast/std';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../contracts/states.ts';
import { enforce, refusalError } from '../../responses.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import { type Catalog, chosenServices, termsOfServices } from '../core/orders.ts';
import { findOverlap, firmPartsOf, plannedTimeOf, shorteningOf, withCleanup } from '../core/overlap.ts';
import { lengthMsOf, minuteMs } from '../core/periods.ts';
import { findAppointment, occupiedPeriods } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import { enqueueBarberMail, enqueueMail, updateAppointment, wakeWaitingList } from './changes.ts';
import { type ChangeContext, nowMsOf } from './context.ts';

interface ChairTime extends Pick<Appointment, 'employeeId' | 'startsAtMs' | 'endsAtMs' | 'cleanupMs'> {
  /** The appointment that takes the time, unless it is new. */
  readonly id: number | undefined;
}

interface Amendment {
  readonly service_ids?: readonly number[] | undefined;
  readonly minutes?: number | undefined;
  readonly price?: number | undefined;
}

const withoutPlannedTime = { plannedLengthMs: null, plannedCleanupMs: null };

/** Rejects with `taken` if the time is occupied. With `nowMs`, finished visits are shortened to make room. */
export async function takeChairTime(
  tx: BookingTransaction,
  wanted: ChairTime,
  nowMs?: number,
): Promise<void> {
  const occupied = await occupiedPeriods(tx, [wanted.employeeId], withCleanup(wanted));
  const others = occupied.filter(({ id }) => id !== wanted.id);
  if (findOverlap(firmPartsOf(others, nowMs), wanted) !== undefined) throw refusalError('taken');

  for (const { id } of others) {
    const finished = must(await findAppointment(tx, id), 'the finished visit');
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
  { service_ids: serviceIds, minutes, price }: Amendment,
  catalog: Catalog,
  context: ChangeContext,
): Promise<void> {
  if (isHold(visit) || !slotOccupyingStates.includes(visit.state)) throw refusalError('not_booked');
  if (serviceIds?.length === 0) throw refusalError('no_service');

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
  if (setsLength) await takeChairTime(tx, { ...visit, endsAtMs, cleanupMs }, nowMsOf(context));

  const newPrice = price ?? terms.price;
  const isChanged =
    endsAtMs !== visit.endsAtMs || newPrice !== visit.price || terms.servicesJson !== visit.servicesJson;
  const isUpcoming = upcomingAppointmentStates.includes(visit.state) && visit.startsAtMs > nowMsOf(context);
  const isNews = isChanged && isUpcoming;
  const amended = await updateAppointment(tx, visit, {
    servicesJson: terms.servicesJson,
    price: newPrice,
    currency: terms.currency,
    ...(setsLength && { endsAtMs, cleanupMs, ...withoutPlannedTime }),
    ...(isNews && { revision: visit.revision + 1 }),
  });
  await wakeWaitingList(tx);
  if (!isNews) return;

  await enqueueMail(tx, amended, amended.state === 'confirmed' ? 'moved' : 'requested');
  await enqueueBarberMail(tx, amended, 'changed', context);
}
