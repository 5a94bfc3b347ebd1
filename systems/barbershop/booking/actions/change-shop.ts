import type { Roster } from '../../contracts/access.ts';
import type { Resolution } from '../../contracts/shop.ts';
import { chatMemberLockKeys } from '../../deletion/wire.ts';
import type { Appointment } from '../core/appointment.ts';
import { DayClosedMailJob } from '../jobs.ts';
import { allUpcoming } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import { allEntries } from '../store/waiting.ts';
import { wakeWaitingList } from './changes.ts';
import { idsOnClosedDays } from './closed-days.ts';
import { readConflicts } from './conflicts.ts';
import { type BookingContext, nowMsOf } from './context.ts';
import { cancelTogether } from './lifecycle.ts';
import { voidUnfitOffers } from './waiting-list.ts';

export type ShopChange = (tx: BookingTransaction, roster: Roster) => Promise<unknown>;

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
export async function applyShopChange(
  context: BookingContext,
  roster: Roster,
  { keep_ids: keptIds, cancel_ids: cancelledIds, cancel_reason: reason }: Resolution,
  change: ShopChange,
  leavingId?: number,
): Promise<{ isSaved: boolean; affected: readonly Appointment[] }> {
  const { guard } = context;
  const nowMs = nowMsOf(context);

  try {
    const cancelled = await guard.write([], async (tx) => {
      const conflictsBefore = await readConflicts(tx, roster, nowMs);
      const waiting = (await allEntries(tx)).filter((entry) => entry.is_confirmed === 1);
      const closedBefore = await idsOnClosedDays(tx, waiting, roster);
      await change(tx, roster);
      const conflictsAfter = await readConflicts(tx, roster, nowMs);

      const colliding = (await allUpcoming(tx, nowMs)).filter(
        (each) =>
          each.employeeId === leavingId ||
          conflictsAfter(each).some((conflict) => !conflictsBefore(each).includes(conflict)),
      );
      await guard.check(tx, colliding.flatMap(chatMemberLockKeys));
      const isResolved = colliding.every(({ id }) => keptIds.includes(id) || cancelledIds.includes(id));
      if (!isResolved) throw new UnresolvedCollisions(colliding);

      const chosen = colliding.filter(({ id }) => cancelledIds.includes(id));
      await cancelTogether(tx, chosen, reason, context);
      await wakeWaitingList(tx);

      const closedIds = (await idsOnClosedDays(tx, waiting, roster)).difference(closedBefore);
      // An entry with an open offer waits again from now on, and is told too.
      if (closedIds.size > 0) await voidUnfitOffers(tx, roster, nowMs);
      for (const id of closedIds) await tx.enqueue(DayClosedMailJob, { id });
      return chosen;
    });
    return { isSaved: true, affected: cancelled };
  } catch (error) {
    if (!(error instanceof UnresolvedCollisions)) throw error;
    return { isSaved: false, affected: error.appointments };
  }
}
