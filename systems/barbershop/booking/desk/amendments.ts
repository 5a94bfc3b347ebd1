import { must } from 'holdfast/std';
import { slotOccupyingStates, upcomingAppointmentStates } from '../../contracts/states.ts';
import { refusalError } from '../../responses.ts';
import {
  type Appointment,
  type BookingTransaction,
  enqueueBarberMail,
  enqueueMail,
  findAppointment,
  occupiedPeriods,
  updateAppointment,
  wakeWaitingList,
} from '../appointments.ts';
import { firmPartOf } from '../availability.ts';
import { type ChangeContext, nowMsOf } from '../context.ts';
import { chosenServices, termsOfServices } from '../orders.ts';
import { lengthMsOf, minuteMs, overlaps } from '../periods.ts';
import type { Catalog } from '../shop/catalog.ts';

interface ChairTime extends Pick<Appointment, 'employeeId' | 'startsAtMs' | 'endsAtMs' | 'cleanupMs'> {
  /** The appointment that takes the time, unless it is new. */
  readonly id: number | undefined;
}

interface Amendment {
  readonly service_ids?: readonly number[] | undefined;
  readonly minutes?: number | undefined;
  readonly price?: number | undefined;
}

const withoutPlannedTime = { planned_length_ms: null, planned_cleanup_ms: null };

/** Rejects with `taken` if the time is occupied. With `nowMs`, finished visits are shortened to make room. */
export async function takeChairTime(
  tx: BookingTransaction,
  wanted: ChairTime,
  nowMs?: number,
): Promise<void> {
  const period = { startsAtMs: wanted.startsAtMs, endsAtMs: wanted.endsAtMs + wanted.cleanupMs };
  for (const other of await occupiedPeriods(tx, [wanted.employeeId], period)) {
    if (other.id === wanted.id) continue;
    const firm = firmPartOf(other, nowMs);
    if (firm !== undefined && overlaps(firm, period)) throw refusalError('taken');
    await shorten(tx, must(await findAppointment(tx, other.id), 'the finished visit'), period.startsAtMs);
  }
}

/** A no-show whose whole time is given away stays on record with no length. */
async function shorten(tx: BookingTransaction, visit: Appointment, freeAtMs: number): Promise<void> {
  const endsAtMs = Math.max(visit.startsAtMs, Math.min(visit.endsAtMs, freeAtMs));
  await updateAppointment(tx, visit, {
    ends_at_ms: endsAtMs,
    cleanup_ms: Math.max(0, Math.floor((freeAtMs - endsAtMs) / minuteMs)) * minuteMs,
    planned_length_ms: visit.plannedLengthMs ?? lengthMsOf(visit),
    planned_cleanup_ms: visit.plannedCleanupMs ?? visit.cleanupMs,
  });
}

/** Gives a shortened visit its time back. Rejects with `taken` while another visit has that time. */
export async function restorePlannedTime(tx: BookingTransaction, visit: Appointment): Promise<void> {
  if (visit.plannedLengthMs === null) return;

  const endsAtMs = visit.startsAtMs + visit.plannedLengthMs;
  const cleanupMs = visit.plannedCleanupMs ?? 0;
  await takeChairTime(tx, { ...visit, endsAtMs, cleanupMs });
  await updateAppointment(tx, visit, {
    ends_at_ms: endsAtMs,
    cleanup_ms: cleanupMs,
    ...withoutPlannedTime,
  });
}

/** Changes a visit's services, length or price. It may then run past the barber's hours. */
export async function amendAppointment(
  tx: BookingTransaction,
  visit: Appointment,
  { service_ids: serviceIds, minutes, price }: Amendment,
  catalog: Catalog,
  context: ChangeContext,
): Promise<void> {
  if (visit.heldUntilMs !== null || !slotOccupyingStates.includes(visit.state))
    throw refusalError('not_booked');
  if (serviceIds?.length === 0) throw refusalError('no_service');

  const terms =
    serviceIds === undefined
      ? { ...visit, durationMs: lengthMsOf(visit) }
      : termsOfServices(chosenServices(catalog, serviceIds), catalog.settings);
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
    services: terms.servicesJson,
    price: newPrice,
    currency: terms.currency,
    ...(setsLength && { ends_at_ms: endsAtMs, cleanup_ms: cleanupMs, ...withoutPlannedTime }),
    ...(isNews && { revision: visit.revision + 1 }),
  });
  await wakeWaitingList(tx);
  if (!isNews) return;

  await enqueueMail(tx, amended, amended.state === 'confirmed' ? 'moved' : 'requested');
  await enqueueBarberMail(tx, amended, 'changed', context);
}
