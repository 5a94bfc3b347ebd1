import { ApiError } from 'holdfast';
import { DateTime } from 'luxon';
import type { Repetition, SeriesDate } from '../../contracts/desk.ts';
import { appointmentTransitions, slotOccupyingStates } from '../../contracts/states.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import { refusalError } from '../../responses.ts';
import {
  type Appointment,
  addAppointment,
  type BookingDatabaseReader,
  type BookingTransaction,
  enqueueBarberMail,
  enqueueMail,
  upcomingAppointments,
} from '../appointments.ts';
import { type Placement, placeOrder } from '../availability.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../context.ts';
import type { MailedVisit } from '../jobs.ts';
import { applyTransition } from '../lifecycle.ts';
import { orderToMove } from '../orders.ts';
import { lengthMsOf } from '../periods.ts';
import { readCatalog } from '../shop/catalog.ts';
import { shownVisits } from '../views.ts';
import { DeskAccess } from './access.ts';
import { requireBookableCustomer, requireCovered } from './visits.ts';

type PlannedDate = SeriesDate & { readonly placement?: Placement };

/** A series is a number of ordinary appointments that share a `series_id`. */
export const seriesHandlers = {
  async seriesDates(repetition, context) {
    const access = await DeskAccess.of(context);
    const first = await access.requireAppointment(context.database, repetition.id);
    return planSeries(context.database, first, repetition, access, nowMsOf(context));
  },

  async bookSeries({ skip, ...repetition }, context) {
    const access = await DeskAccess.of(context);
    const skippedMs = skip.map(Date.parse);

    return context.guard.write([], async (tx) => {
      const first = await requireCovered(tx, repetition.id, access, context);
      const { id: customerId } = await requireBookableCustomer(tx, first.customerId, access, context);
      const seriesId = first.seriesId ?? first.id;
      const dates = await planSeries(tx, first, repetition, access, nowMsOf(context));

      const confirmation = { ...appointmentTransitions.confirm, skipsMails: true };
      const booked: Appointment[] = [];
      for (const { starts_at: startsAt, placement } of dates) {
        if (skippedMs.includes(Date.parse(startsAt))) continue;
        if (placement === undefined) throw refusalError('series_collides');
        const added = await addAppointment(tx, { ...placement, customerId, seriesId });
        booked.push(await applyTransition(tx, added, confirmation, context));
      }
      await enqueueSeriesMails(tx, booked, 'confirmed', context);

      if (booked.length > 0)
        await tx
          .updateTable('appointments')
          .set({ series_id: seriesId })
          .where('id', '=', first.id)
          .execute();
      return shownVisits(tx, booked, access.roster);
    });
  },

  async cancelSeries({ id, reason }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const first = await requireCovered(tx, id, access, context);
      const later = await upcomingAppointments(tx, nowMsOf(context))
        .where('series_id', '=', first.seriesId ?? id)
        .where('starts_at_ms', '>', first.startsAtMs)
        .execute();
      const chosen = [first, ...later.filter(({ employeeId }) => access.covers(employeeId))];
      await context.guard.check(tx, chosen.flatMap(chatMemberLockKeys));

      const cancellation = { ...appointmentTransitions.cancel, reason, skipsMails: true };
      const cancelled: Appointment[] = [];
      for (const each of chosen) cancelled.push(await applyTransition(tx, each, cancellation, context));
      if (first.heldUntilMs === null) await enqueueSeriesMails(tx, cancelled, 'cancelled', context);
    });
  },
} satisfies Partial<BookingHandlers>;

/** The customer and each barber get one mail, however many visits there are. */
async function enqueueSeriesMails(
  tx: BookingTransaction,
  visits: readonly Appointment[],
  kind: 'confirmed' | 'cancelled',
  context: BookingContext,
): Promise<void> {
  if (visits[0]) await enqueueMail(tx, visits[0], kind, visits.map(mailedVisitOf));

  const barberKind = kind === 'confirmed' ? 'booked' : kind;
  for (const own of Map.groupBy(visits, ({ employeeId }) => employeeId).values()) {
    if (own[0]) await enqueueBarberMail(tx, own[0], barberKind, context, own.map(mailedVisitOf));
  }
}

const mailedVisitOf = ({ id, revision, startsAtMs, endsAtMs }: Appointment): MailedVisit => ({
  id,
  revision,
  startsAtMs,
  endsAtMs,
});

/** The visits keep the first one's barber, terms and time of day, also across a change of the clocks. */
async function planSeries(
  from: BookingDatabaseReader,
  first: Appointment,
  { every_weeks: weeks, count }: Repetition,
  { roster }: DeskAccess,
  nowMs: number,
): Promise<PlannedDate[]> {
  if (first.state === 'requested' || !slotOccupyingStates.includes(first.state))
    throw refusalError('not_repeatable');

  const unshortened = {
    ...first,
    endsAtMs: first.startsAtMs + (first.plannedLengthMs ?? lengthMsOf(first)),
    cleanupMs: first.plannedCleanupMs ?? first.cleanupMs,
  };
  const { settings, options } = orderToMove(await readCatalog(from, roster), unshortened, first.employeeId);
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
        : await placeOrder(from, { settings, options }, startsAtMs).catch(collisionOf);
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
