import { ApiError } from 'holdfast';
import type { Appointment as AppointmentBody } from '../../contracts/booking.ts';
import {
  appointmentSlotStartingAt,
  appointmentSlotsOnDate,
  type WorkingHoursConfig,
} from '../../contracts/hours.ts';
import { chatMemberLockKeys, userLockKey } from '../../deletion/wire.ts';
import { notFoundError, refusalError } from '../../responses.ts';
import { invalidCredentialsError } from '../../tokens.ts';
import { admitAccount } from '../actions/admission.ts';
import { freeSlotsAmong, placeOrder, requireBookableStart } from '../actions/availability.ts';
import { bookOnline } from '../actions/book.ts';
import { wakeWaitingList } from '../actions/changes.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../actions/context.ts';
import { requestTransition } from '../actions/lifecycle.ts';
import { fetchMode, requireBarber } from '../actions/roster.ts';
import { type Appointment, isHold } from '../core/appointment.ts';
import type { Placement } from '../core/free-times.ts';
import { slotOrder } from '../core/orders.ts';
import { type AppointmentTransition, appointmentTransitions } from '../core/transitions.ts';
import { timestampsOf } from '../dates.ts';
import { limits } from '../limits.ts';
import { appointmentsOf, findAppointment } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import type { BookingDatabaseReader } from '../store/database.ts';
import { isUserErased } from '../store/deletions.ts';
import { bookableHours, storeHours } from '../store/hours.ts';

/** Booking by fixed slots of one barber, without services. It shares the calendar and the shop's rules. */
export const slotHandlers = {
  // Existing appointments keep their time and price.
  async setHours(hours, { tx, guard, user, host }) {
    await guard.wait([userLockKey(user.id)]);
    await guard.check(tx, [userLockKey(user.id)]);
    if (await isUserErased(tx, user.id)) throw invalidCredentialsError();

    await storeHours(tx, user.id, hours, nowMsOf({ host }));
    await wakeWaitingList(tx);
    return hours;
  },

  hours: async ({ employee_id: id }, context) => (await hoursOf(id, context)) ?? {},

  async slots({ employee_id: id, date }, context) {
    const { database, guard } = context;
    const hours = await hoursOf(id, context);
    if (hours === undefined) return [];

    const order = slotOrder(await readSettings(database), { id, hours });
    const { free } = await guard.read(
      () => freeSlotsAmong(database, order, appointmentSlotsOnDate(hours, date), nowMsOf(context)),
      ({ occupied }) => occupied.flatMap(chatMemberLockKeys),
    );
    return free.map(timestampsOf);
  },

  async book({ employee_id: employeeId, starts_at: startsAt }, context) {
    const { database, guard, sagas, user, response } = context;
    const startsAtMs = Date.parse(startsAt);

    async function place(
      from: BookingDatabaseReader,
      hours: WorkingHoursConfig | undefined,
    ): Promise<Placement> {
      const settings = await readSettings(from);
      requireBookableStart(settings, startsAtMs, nowMsOf(context));
      if (hours === undefined || appointmentSlotStartingAt(hours, startsAtMs) === undefined)
        throw refusalError('not_a_slot');
      return placeOrder(from, slotOrder(settings, { id: employeeId, hours }), startsAtMs).catch(
        blockedAsTaken,
      );
    }

    // Most requests that lose a race for a slot are refused here, without a write lock or a call to authen.
    await place(database, await hoursOf(employeeId, context));
    const mode = await requireBarber(employeeId, context);

    const appointment = await guard.write(
      chatMemberLockKeys({ customerId: user.id, employeeId }),
      async (tx) => {
        const placement = await place(tx, await bookableHours(tx, employeeId));
        return bookOnline(
          tx,
          { placement, mode, admit: () => admitAccount(tx, user.id, mode, context) },
          context,
        );
      },
    );

    // A failure of this wait is ignored, because the slot is booked whether or not chat is available.
    await sagas.booking
      .wait(appointment.transactionId, { until: 'post-request', timeoutMs: limits.noticeWaitMs })
      .catch(() => {});
    response.header('x-transaction-id', appointment.transactionId);
    return shown(appointment);
  },

  async appointments(_, context) {
    const { database, guard, user } = context;
    const rows = await guard.read(
      () => appointmentsOf(database, user.id, nowMsOf(context)),
      (all) => all.flatMap(chatMemberLockKeys),
    );
    return rows.filter((each) => !isHold(each)).map(shown);
  },

  confirm: changeHandler(appointmentTransitions.confirm),
  decline: changeHandler(appointmentTransitions.decline),
  complete: changeHandler(appointmentTransitions.complete),
  noShow: changeHandler(appointmentTransitions.noShow),
  cancel: changeHandler(appointmentTransitions.cancel),
} satisfies Partial<BookingHandlers>;

function changeHandler(transition: AppointmentTransition): BookingHandlers['confirm'] {
  return async ({ id }, context) => {
    const { guard, user } = context;
    const isReply = transition.to === 'confirmed' || transition.to === 'declined';
    const mode = isReply ? undefined : await fetchMode(context);

    return guard.write([], async (tx) => {
      const appointment = await findAppointment(tx, id);
      if (appointment?.customerId !== user.id && appointment?.employeeId !== user.id)
        throw notFoundError('Appointment');
      await guard.check(tx, chatMemberLockKeys(appointment));

      const by = user.id === appointment.employeeId ? 'staff' : 'customer';
      return shown(await requestTransition(tx, appointment, transition, { by, mode }, context));
    });
  };
}

/** These routes have one refusal for a slot that is not free. */
function blockedAsTaken(error: unknown): never {
  throw error instanceof ApiError && error.reason === 'closed' ? refusalError('taken') : error;
}

const shown = (appointment: Appointment): AppointmentBody => ({
  id: appointment.id,
  employee_id: appointment.employeeId,
  customer_id: appointment.customerId,
  ...timestampsOf(appointment),
  price: appointment.price,
  state: appointment.state,
  transaction_id: appointment.transactionId,
});

/** Returns undefined for a barber who has set no hours. Rejects with `not_found` for a non-barber. */
async function hoursOf(
  employeeId: number,
  context: BookingContext,
): Promise<WorkingHoursConfig | undefined> {
  await context.guard.wait([userLockKey(employeeId)]);
  const hours = await bookableHours(context.database, employeeId);
  if (hours === undefined) await requireBarber(employeeId, context);
  return hours;
}
