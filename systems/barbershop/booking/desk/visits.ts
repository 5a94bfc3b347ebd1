import { appointmentTransitions } from '../../contracts/states.ts';
import { chatMemberLockKeys, userLockKey } from '../../deletion/wire.ts';
import { permissionDeniedError, refusalError } from '../../responses.ts';
import {
  type Appointment,
  addAppointment,
  type BookingTransaction,
  enqueueBarberMail,
  findByRequestKey,
  requestKeyOf,
  updateAppointment,
} from '../appointments.ts';
import { freeDays, type Placement, placeOrder } from '../availability.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../context.ts';
import { spendMailboxQuota } from '../customers/admission.ts';
import { addGuest, type CustomerRow, findNamesake, updateCustomer } from '../customers/customers.ts';
import { isUserPendingDeletion } from '../deletion.ts';
import { closeOffer } from '../holds.ts';
import { applyTransition, moveAppointment, requestTransition, requireMovable } from '../lifecycle.ts';
import { newOrder, type Order, orderToMove } from '../orders.ts';
import { dayMs } from '../periods.ts';
import { readCatalog } from '../shop/catalog.ts';
import { requireStillOffered } from '../shop/conflicts.ts';
import { shownVisit } from '../views.ts';
import { DeskAccess } from './access.ts';
import { amendAppointment, restorePlannedTime, takeChairTime } from './amendments.ts';

/** The bookings that staff enter and change. */
export const deskVisitHandlers = {
  async deskTimes({ date, visit_id: visitId, ...choice }, context) {
    const { database } = context;
    const access = await DeskAccess.of(context);
    if (!access.covers(choice.employee_id)) throw permissionDeniedError();

    const catalog = await readCatalog(database, access.roster);
    const order =
      visitId === undefined
        ? newOrder(catalog, choice)
        : orderToMove(catalog, await access.requireAppointment(database, visitId), choice.employee_id);
    const nowMs = nowMsOf(context);
    const settings = { ...order.settings, notice_minutes: 0, horizon_days: null };
    const [day] = await freeDays(database, { ...order, settings, reusesTimeAtMs: nowMs }, date, 1, nowMs);
    return day?.times ?? [];
  },

  async enter(input, context) {
    const { customer, note } = input;
    const access = await DeskAccess.of(context);
    const requestKey = requestKeyOf(input, context.user.id);

    async function customerIdIn(tx: BookingTransaction): Promise<number> {
      const namesake = customer && access.isTrusted ? await findNamesake(tx, customer) : undefined;
      const knownId = input.customer_id ?? namesake?.id;
      if (knownId === undefined) {
        if (customer === undefined) throw refusalError('no_customer');
        if (customer.email !== null && !access.isTrusted)
          await spendMailboxQuota(tx, customer.email, context);
        return addGuest(tx, customer);
      }
      const known = await requireBookableCustomer(tx, knownId, access, context);
      if (customer?.phone) await updateCustomer(tx, { ...known, phone: customer.phone });
      return known.id;
    }

    return context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, access.roster);

      const order = newOrder(await readCatalog(tx, access.roster), input);
      const placement = await placeAtDesk(tx, order, input, access, context);
      const added = await addAppointment(tx, {
        ...placement,
        customerId: await customerIdIn(tx),
        note,
        requestKey,
      });
      return shownVisit(tx, await confirmAtDesk(tx, added, context), access.roster);
    });
  },

  async move(input, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([userLockKey(input.employee_id)], async (tx) => {
      const appointment = await requireCovered(tx, input.id, access, context);
      requireMovable(appointment);
      const order = orderToMove(await readCatalog(tx, access.roster), appointment, input.employee_id);
      await moveAppointment(tx, appointment, await placeAtDesk(tx, order, input, access, context), context);
    });
  },

  async mark({ id, action, reason }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, id, access, context);
      if (action === 'confirmHold') return confirmHold(tx, appointment, access, context);
      if (appointment.stars !== null) throw refusalError('rated_visit');

      if (action === 'undo') await restorePlannedTime(tx, appointment);
      const isRefusal = action === 'cancel' || action === 'decline';
      const transition = { ...appointmentTransitions[action], ...(isRefusal && { reason }) };
      return requestTransition(tx, appointment, transition, 'staff', context);
    });
  },

  async amend({ id, ...change }, context) {
    const access = await DeskAccess.of(context);
    await context.guard.write([], async (tx) => {
      const appointment = await requireCovered(tx, id, access, context);
      await amendAppointment(tx, appointment, change, await readCatalog(tx, access.roster), context);
    });
  },
} satisfies Partial<BookingHandlers>;

async function confirmAtDesk(
  tx: BookingTransaction,
  appointment: Appointment,
  context: BookingContext,
): Promise<Appointment> {
  await enqueueBarberMail(tx, appointment, 'booked', context);
  return applyTransition(tx, appointment, appointmentTransitions.confirm, context);
}

export async function requireBookableCustomer(
  tx: BookingTransaction,
  id: number,
  access: DeskAccess,
  { guard }: BookingContext,
): Promise<CustomerRow> {
  await guard.check(tx, [userLockKey(id)]);
  if (await isUserPendingDeletion(tx, id)) throw refusalError('customer_leaving');
  return access.requireCustomer(tx, id);
}

/** Nobody has opened the link, so a guest's address stays unverified, and their record joins no other. */
async function confirmHold(
  tx: BookingTransaction,
  hold: Appointment,
  { roster }: DeskAccess,
  context: BookingContext,
): Promise<Appointment> {
  if (hold.heldUntilMs === null) throw refusalError('not_a_hold', hold.state);
  await requireStillOffered(tx, hold, roster, nowMsOf(context));
  await closeOffer(tx, hold);
  return confirmAtDesk(
    tx,
    await updateAppointment(tx, hold, { held_until_ms: null, held_by: null }),
    context,
  );
}

/** Staff are not bound by the notice or the horizon, and may enter a walk-in afterwards. */
async function placeAtDesk(
  tx: BookingTransaction,
  order: Order,
  wanted: { readonly employee_id: number; readonly starts_at: string; readonly outside_hours: boolean },
  access: DeskAccess,
  context: BookingContext,
): Promise<Placement> {
  if (!access.covers(wanted.employee_id)) throw permissionDeniedError();
  const startsAtMs = Date.parse(wanted.starts_at);
  if (!wanted.outside_hours && startsAtMs < nowMsOf(context) - dayMs) throw refusalError('long_ago');

  const nowMs = nowMsOf(context);
  const placement = await placeOrder(tx, { ...order, reusesTimeAtMs: nowMs }, startsAtMs, {
    isOutsideHoursAllowed: wanted.outside_hours,
  });
  await takeChairTime(tx, { ...placement, id: order.replacesId }, nowMs);
  return placement;
}

export async function requireCovered(
  tx: BookingTransaction,
  id: number,
  access: DeskAccess,
  { guard }: BookingContext,
): Promise<Appointment> {
  const appointment = await access.requireAppointment(tx, id);
  await guard.check(tx, chatMemberLockKeys(appointment));
  return appointment;
}
