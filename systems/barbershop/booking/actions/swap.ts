import { must } from 'holdfast/std';
import type { SwappedVisit } from '../../contracts/desk.ts';
import { enforce, refusalError } from '../../responses.ts';
import type { Appointment } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import { orderToMove } from '../core/orders.ts';
import { findOverlap, withCleanup } from '../core/overlap.ts';
import { dayMs } from '../core/periods.ts';
import { swappedStartOf } from '../core/swap.ts';
import { checkMovable } from '../core/transitions.ts';
import { readCatalog } from '../store/catalog.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { takeChairTime } from './amend.ts';
import { readChairs } from './availability.ts';
import { findPlaceAtDesk } from './book-at-desk.ts';
import type { BookingContext } from './context.ts';
import { type DeskAccess, requireCovered } from './desk-access.ts';
import { moveAppointment } from './move.ts';

/** Returns the places that two visits get by a swap, in their order. Each keeps its length and price. */
export async function planSwap(
  from: BookingDatabaseReader,
  [one, other]: readonly [Appointment, Appointment],
  isOutsideHoursAllowed: boolean,
  access: DeskAccess,
  context: BookingContext,
): Promise<[Placement, Placement]> {
  if (one.id === other.id) throw refusalError('swap_with_itself');
  enforce(checkMovable(one) ?? checkMovable(other));

  const catalog = await readCatalog(from, access.roster);
  const isBookable = ({ employeeId }: Appointment): boolean =>
    catalog.barbers.some(({ id }) => id === employeeId);
  if (!isBookable(one) || !isBookable(other)) throw refusalError('swap_with_former_barber');

  async function place(visit: Appointment, partner: Appointment): Promise<Placement> {
    const order = {
      ...enforce(orderToMove(catalog, visit, partner.employeeId)),
      swapsWithId: partner.id,
      ignoresHorizon: true,
    };
    const [chair] = await readChairs(from, order, {
      startsAtMs: partner.startsAtMs - dayMs,
      endsAtMs: partner.startsAtMs,
    });

    const wanted = {
      employee_id: partner.employeeId,
      starts_at: new Date(swappedStartOf(visit, partner, must(chair, "the barber's chair"))).toISOString(),
      outside_hours: isOutsideHoursAllowed,
    };
    return findPlaceAtDesk(from, order, wanted, access, context);
  }
  const placeOfOne = await place(one, other);
  const placeOfOther = await place(other, one);

  const sharesChair = one.employeeId === other.employeeId;
  if (sharesChair && findOverlap([withCleanup(placeOfOne)], placeOfOther) !== undefined)
    throw refusalError('taken');
  return [placeOfOne, placeOfOther];
}

/** Both visits move in this one transaction, so neither time is ever free for anybody else. */
export async function swapAppointments(
  tx: BookingTransaction,
  named: readonly [SwappedVisit, SwappedVisit],
  isOutsideHoursAllowed: boolean,
  access: DeskAccess,
  context: BookingContext,
): Promise<void> {
  const visits = [
    await requireCovered(tx, named[0], access, context),
    await requireCovered(tx, named[1], access, context),
  ] as const;
  const places = await planSwap(tx, visits, isOutsideHoursAllowed, access, context);

  for (const index of [0, 1] as const) {
    const { tell_customer: tellsCustomer, to_starts_at: previewed } = named[index];
    // A booking between two neighbours changes where they go, although both are as they were seen.
    if (previewed !== undefined && Date.parse(previewed) !== places[index].startsAtMs)
      throw refusalError('visit_changed');

    await moveAppointment(tx, visits[index], places[index], context, { tellsCustomer });
  }
  // Only now has each visit left the time that the other one takes.
  for (const index of [0, 1] as const)
    await takeChairTime(tx, { ...places[index], id: visits[index].id }, context);
}
