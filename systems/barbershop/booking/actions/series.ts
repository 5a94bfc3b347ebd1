import { ApiError } from 'holdfast';
import { DateTime } from 'luxon';
import type { Repetition, SeriesDate } from '../../contracts/desk.ts';
import { slotOccupyingStates } from '../../contracts/states.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import { enforce, refusalError } from '../../responses.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import { type Catalog, currentTermsOf, orderToMove } from '../core/orders.ts';
import { plannedTimeOf } from '../core/overlap.ts';
import { type Announcement, appointmentTransitions } from '../core/transitions.ts';
import { addAppointment, writeAppointment } from '../store/appointment-writes.ts';
import { upcomingOfSeries } from '../store/appointments.ts';
import { readCatalog } from '../store/catalog.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { placeOrder } from './availability.ts';
import { requireBookableCustomer } from './book-at-desk.ts';
import { enqueueBarberMail, enqueueMail, mailedVisitOf } from './changes.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { type DeskAccess, type NamedVisit, requireCovered } from './desk-access.ts';
import { applyTransition } from './lifecycle.ts';

export async function bookSeries(
  tx: BookingTransaction,
  { price, ...repetition }: Repetition & NamedVisit & { readonly price?: number | undefined },
  skippedMs: readonly number[],
  access: DeskAccess,
  context: BookingContext,
): Promise<Appointment[]> {
  const first = await requireCovered(tx, repetition, access, context);
  const { id: customerId } = await requireBookableCustomer(tx, first.customerId, access, context);
  const seriesId = first.seriesId ?? first.id;
  const pattern =
    price === undefined ? first : repriced(first, price, await readCatalog(tx, access.roster));
  const dates = await planSeries(tx, pattern, repetition, access, nowMsOf(context));

  const confirmation = { ...appointmentTransitions.confirm, skipsMails: true };
  const booked: Appointment[] = [];
  for (const { starts_at: startsAt, placement } of dates) {
    if (skippedMs.includes(Date.parse(startsAt))) continue;
    if (placement === undefined) throw refusalError('series_collides');
    const added = await addAppointment(tx, { ...placement, customerId, seriesId });
    booked.push(await applyTransition(tx, added, confirmation, context));
  }
  await enqueueSeriesMails(tx, booked, 'confirmed', context);

  if (booked.length > 0) await writeAppointment(tx, first.id, { seriesId });
  return booked;
}

/** The services get today's prices, so that the report shows only a real difference as a price change. */
function repriced(visit: Appointment, price: number, catalog: Catalog): Appointment {
  const { isSetUp, currency } = catalog.settings;
  const { servicesJson } = currentTermsOf(catalog, visit, visit.employeeId) ?? visit;
  return { ...visit, price, servicesJson, currency: isSetUp ? currency : null };
}

export async function cancelSeries(
  tx: BookingTransaction,
  named: NamedVisit,
  announcement: Announcement,
  access: DeskAccess,
  context: BookingContext,
): Promise<void> {
  const first = await requireCovered(tx, named, access, context);
  const later = await upcomingOfSeries(tx, first.seriesId ?? first.id, first.startsAtMs, nowMsOf(context));
  const chosen = [first, ...later.filter(({ employeeId }) => access.covers(employeeId))];
  await context.guard.check(tx, chosen.flatMap(chatMemberLockKeys));

  const cancellation = { ...appointmentTransitions.cancel, ...announcement, skipsMails: true };
  const cancelled: Appointment[] = [];
  for (const each of chosen) cancelled.push(await applyTransition(tx, each, cancellation, context));
  if (!isHold(first)) await enqueueSeriesMails(tx, cancelled, 'cancelled', context, announcement);
}

/** The customer and each barber get one mail, however many visits there are. */
async function enqueueSeriesMails(
  tx: BookingTransaction,
  visits: readonly Appointment[],
  kind: 'confirmed' | 'cancelled',
  context: BookingContext,
  { tellsCustomer = true }: Announcement = {},
): Promise<void> {
  if (visits[0] && tellsCustomer)
    await enqueueMail(tx, visits[0], kind, { series: visits.map(mailedVisitOf) });

  const barberKind = kind === 'confirmed' ? 'booked' : kind;
  for (const own of Map.groupBy(visits, ({ employeeId }) => employeeId).values()) {
    if (own[0]) await enqueueBarberMail(tx, own[0], barberKind, context, own.map(mailedVisitOf));
  }
}

type PlannedDate = SeriesDate & { readonly placement?: Placement };

/** The visits keep the first one's barber, terms and time of day, also across a change of the clocks. */
export async function planSeries(
  from: BookingDatabaseReader,
  first: Appointment,
  { every_weeks: weeks, count }: Repetition,
  { roster }: DeskAccess,
  nowMs: number,
): Promise<PlannedDate[]> {
  if (first.state === 'requested' || !slotOccupyingStates.includes(first.state))
    throw refusalError('not_repeatable');

  const unshortened = { ...first, ...plannedTimeOf(first) };
  const { settings, options } = enforce(
    orderToMove(await readCatalog(from, roster), unshortened, first.employeeId),
  );
  const start = DateTime.fromMillis(first.startsAtMs, {
    zone: options[0]?.barber.hours.time_zone ?? first.timeZone,
  });

  const dates: PlannedDate[] = [];
  for (let number = 1; number <= count; number++) {
    const startsAtMs = start.plus({ weeks: number * weeks }).toMillis();
    const starts_at = new Date(startsAtMs).toISOString();
    const found =
      startsAtMs <= nowMs
        ? 'past'
        : await placeOrder(from, { settings, options, ignoresHorizon: true }, startsAtMs).catch(
            collisionOf,
          );
    dates.push(
      typeof found === 'string'
        ? { starts_at, collision: found }
        : { starts_at, collision: null, placement: found },
    );
  }
  return dates;
}

function collisionOf(error: unknown): 'taken' | 'closed' {
  if (!(error instanceof ApiError)) throw error;
  return error.reason === 'taken' ? 'taken' : 'closed';
}
