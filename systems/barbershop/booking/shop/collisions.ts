import type { Roster } from '../../contracts/access.ts';
import type { ChangeResult, Resolution } from '../../contracts/shop.ts';
import { appointmentTransitions } from '../../contracts/states.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import {
  type Appointment,
  type BookingTransaction,
  upcomingAppointments,
  wakeWaitingList,
} from '../appointments.ts';
import { type BookingContext, nowMsOf } from '../context.ts';
import { fillAccountNames } from '../customers/customers.ts';
import { applyTransition } from '../lifecycle.ts';
import { phoneCallsFor } from '../mails/reach.ts';
import { shownVisits } from '../views.ts';
import { fetchRoster } from './catalog.ts';
import { readConflicts } from './conflicts.ts';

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
 * checked in the same way, and a booking that arrives while the owner decides is listed too. All
 * bookings of `leavingId` collide, also if that barber could not be booked before.
 */
export async function changeShop(
  context: BookingContext,
  { keep_ids: keptIds, cancel_ids: cancelledIds, cancel_reason: reason }: Resolution,
  change: (tx: BookingTransaction, roster: Roster) => Promise<unknown>,
  leavingId?: number,
): Promise<ChangeResult> {
  const { database, guard } = context;
  const roster = await fetchRoster(context);
  const nowMs = nowMsOf(context);

  try {
    const cancelled = await guard.write([], async (tx) => {
      const conflictsBefore = await readConflicts(tx, roster, nowMs);
      await change(tx, roster);
      const conflictsAfter = await readConflicts(tx, roster, nowMs);

      const colliding = (await upcomingAppointments(tx, nowMs).execute()).filter(
        (each) =>
          each.employeeId === leavingId ||
          conflictsAfter(each).some((conflict) => !conflictsBefore(each).includes(conflict)),
      );
      await guard.check(tx, colliding.flatMap(chatMemberLockKeys));
      const isResolved = colliding.every(({ id }) => keptIds.includes(id) || cancelledIds.includes(id));
      if (!isResolved) throw new UnresolvedCollisions(colliding);

      const chosen = colliding.filter(({ id }) => cancelledIds.includes(id));
      for (const appointment of chosen)
        await applyTransition(tx, appointment, { ...appointmentTransitions.cancel, reason }, context);
      await wakeWaitingList(tx);
      return chosen;
    });
    return { is_saved: true, collisions: [], to_phone: await phoneCallsFor(cancelled, roster, context) };
  } catch (error) {
    if (!(error instanceof UnresolvedCollisions)) throw error;
    await fillAccountNames(context);
    return {
      is_saved: false,
      collisions: await shownVisits(database, error.appointments, roster),
      to_phone: await phoneCallsFor(error.appointments, roster, context),
    };
  }
}
