import { userLockKey } from '../../../deletion/wire.ts';
import { enforce } from '../../../responses.ts';
import { amendAppointment } from '../../actions/amend.ts';
import { checkNoteAsSeen } from '../../actions/as-seen.ts';
import { requestKeyOf } from '../../actions/book.ts';
import { admitAtDesk, confirmAtDesk, placeAtDesk } from '../../actions/book-at-desk.ts';
import type { BookingHandlers } from '../../actions/context.ts';
import { DeskAccess, requireCovered } from '../../actions/desk-access.ts';
import { markAppointment } from '../../actions/mark.ts';
import { moveAppointment } from '../../actions/move.ts';
import { planSwap, swapAppointments } from '../../actions/swap.ts';
import { newOrder, orderToMove, orderToReschedule } from '../../core/orders.ts';
import { checkExpectedTerms } from '../../core/quotes.ts';
import { checkMovable } from '../../core/transitions.ts';
import { addAppointment, writeAppointment } from '../../store/appointment-writes.ts';
import { findByRequestKey } from '../../store/appointments.ts';
import { readCatalog } from '../../store/catalog.ts';
import { shownPlace, visitForStaff } from '../../views.ts';

/** The bookings that staff enter and change. */
export const deskVisitHandlers = {
  async enter(input, context) {
    const { note, form_id: formId } = input;
    const access = await DeskAccess.of(context);
    const requestKey = requestKeyOf(formId === undefined ? input : { request_id: formId }, context.user.id);

    return context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined)
        return {
          ...(await visitForStaff(tx, earlier, access.roster)),
          ...(formId && { is_earlier: true as const }),
        };

      const order = enforce(newOrder(await readCatalog(tx, access.roster), input));
      const placement = await placeAtDesk(tx, order, input, access, context);
      const added = await addAppointment(tx, {
        ...placement,
        customerId: await admitAtDesk(tx, input, access, context),
        note,
        requestKey,
      });
      return visitForStaff(tx, await confirmAtDesk(tx, added, context), access.roster);
    });
  },

  async move(input, context) {
    const access = await DeskAccess.of(context);

    await context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const appointment = await requireCovered(tx, input, access, context);
      enforce(checkMovable(appointment));

      const orderOf = input.barber_terms === undefined ? orderToMove : orderToReschedule;
      const order = enforce(orderOf(await readCatalog(tx, access.roster), appointment, input.employee_id));
      const placement = await placeAtDesk(tx, order, input, access, context);
      enforce(checkExpectedTerms(placement, input.barber_terms));
      await moveAppointment(tx, appointment, placement, context, { tellsCustomer: input.tell_customer });
    });
  },

  async previewSwap({ id, other_id: otherId }, context) {
    const { database } = context;
    const access = await DeskAccess.of(context);
    const visits = [
      await access.requireAppointment(database, id),
      await access.requireAppointment(database, otherId),
    ] as const;

    // The swap itself asks about a closed time, which staff can allow.
    const [visit, other] = await planSwap(database, visits, true, access, context);
    return { visit: shownPlace(visit), other: shownPlace(other) };
  },

  async swap({ other, outside_hours: isOutsideHoursAllowed, ...visit }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], (tx) =>
      swapAppointments(tx, [visit, other], isOutsideHoursAllowed, access, context),
    );
  },

  async mark({ id, seen, action, reason, tell_customer: tellsCustomer }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, { id, seen }, access, context);
      return markAppointment(tx, appointment, action, { reason, tellsCustomer }, access, context);
    });
  },

  async amend({ id, seen, ...change }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, { id, seen }, access, context);
      await amendAppointment(tx, appointment, change, await readCatalog(tx, access.roster), context);
    });
  },

  async saveStaffNote({ id, seen, staff_note: staffNote }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, { id }, access, context);
      enforce(checkNoteAsSeen(appointment, seen));
      await writeAppointment(tx, id, { staffNote });
    });
  },
} satisfies Partial<BookingHandlers>;
