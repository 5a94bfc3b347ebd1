import type { Roster } from '../../contracts/access.ts';
import type { ChangeResult, Resolution } from '../../contracts/shop.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import {
  type Appointment,
  type BookingTransaction,
  servicesOf,
  upcomingAppointments,
  wakeWaitingList,
} from '../appointments.ts';
import { isWithinHours } from '../availability.ts';
import { type BookingContext, nowMsOf } from '../context.ts';
import { applyTransition } from '../lifecycle.ts';
import { overlaps } from '../periods.ts';
import { appointmentTransitions } from '../states.ts';
import { shownVisits } from '../views.ts';
import { blocksAfter, blocksOfBarber } from './blocks.ts';
import { fetchRoster, offersService, readCatalog } from './catalog.ts';

/** Rolls a change back. */
class UnresolvedCollisions extends Error {
  readonly appointments: readonly Appointment[];

  constructor(appointments: readonly Appointment[]) {
    super('The change collides with bookings.');
    this.appointments = appointments;
  }
}

/**
 * Applies a change to the shop, unless it collides with a booking that the caller has not decided on. The
 * collisions are found by comparing the bookings' conflicts before and after, so every kind of change is
 * checked in the same way, and a booking that arrives while the owner decides is listed too.
 */
export async function changeShop(
  context: BookingContext,
  { keep_ids: keptIds, cancel_ids: cancelledIds }: Resolution,
  change: (tx: BookingTransaction, roster: Roster) => Promise<unknown>,
): Promise<ChangeResult> {
  const { database, guard } = context;
  const roster = await fetchRoster(context);
  const nowMs = nowMsOf(context);

  try {
    await guard.write([], async (tx) => {
      const conflictsBefore = await readConflicts(tx, roster, nowMs);
      await change(tx, roster);
      const conflictsAfter = await readConflicts(tx, roster, nowMs);

      const colliding = (await upcomingAppointments(tx, nowMs).execute()).filter((each) =>
        conflictsAfter(each).some((conflict) => !conflictsBefore(each).includes(conflict)),
      );
      await guard.check(tx, colliding.flatMap(chatMemberLockKeys));
      const isResolved = colliding.every(({ id }) => keptIds.includes(id) || cancelledIds.includes(id));
      if (!isResolved) throw new UnresolvedCollisions(colliding);

      for (const appointment of colliding.filter(({ id }) => cancelledIds.includes(id))) {
        await applyTransition(tx, appointment, appointmentTransitions.cancel, context);
      }
      await wakeWaitingList(tx);
    });
    return { is_saved: true, collisions: [] };
  } catch (error) {
    if (!(error instanceof UnresolvedCollisions)) throw error;
    return { is_saved: false, collisions: await shownVisits(database, error.appointments, roster) };
  }
}

/** Returns a function that names each reason why an appointment does not fit the shop as it is now. */
async function readConflicts(
  tx: BookingTransaction,
  roster: Roster,
  nowMs: number,
): Promise<(appointment: Appointment) => string[]> {
  const { barbers, services } = await readCatalog(tx, roster);
  const blocks = await blocksAfter(tx, nowMs);

  return (appointment) => {
    const barber = barbers.find(({ id }) => id === appointment.employeeId);
    if (barber === undefined) return ['barber'];

    const blocking = blocksOfBarber(blocks, barber.id).filter((block) => overlaps(block, appointment));
    const withdrawn = servicesOf(appointment).filter(
      ({ id }) => !services.some((each) => each.id === id && offersService(each, barber.id)),
    );
    return [
      ...(isWithinHours(barber.hours, appointment) ? [] : ['hours']),
      ...blocking.map(({ id }) => `block ${id}`),
      ...withdrawn.map(({ id }) => `service ${id}`),
    ];
  };
}
