import type { Appointment as AppointmentBody } from '../contracts/booking.ts';
import { chatMemberLockKeys, userLockKey } from '../deletion/wire.ts';
import { permissionDeniedError } from '../responses.ts';
import { invalidCredentialsError } from '../tokens.ts';
import {
  type Appointment,
  addAppointment,
  appointmentsOf,
  type BookingDatabaseReader,
  findAppointment,
  occupiedPeriods,
  wakeWaitingList,
} from './appointments.ts';
import { bookablePeriodOf, type Placement, requireBookableStart } from './availability.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from './context.ts';
import { requireActiveAccount, requireRoomForVisit, spendClientQuota } from './customers/admission.ts';
import { addAccount } from './customers/customers.ts';
import { isUserErased, isUserPendingDeletion } from './deletion.ts';
import { invalidError, notFoundError, slotTakenError } from './errors.ts';
import { appointmentSlotStartingAt, appointmentSlotsOnDate, type WorkingHoursConfig } from './hours.ts';
import { applyTransition, requireBegun, submitAppointment } from './lifecycle.ts';
import { limits } from './limits.ts';
import { plainTermsOf } from './orders.ts';
import { overlaps, timestampsOf } from './periods.ts';
import { blocksDuring, blocksOfBarber } from './shop/blocks.ts';
import { readSettings } from './shop/catalog.ts';
import { storeHours } from './shop/working-time.ts';
import { type AppointmentTransition, appointmentTransitions } from './states.ts';

/** Booking by fixed slots of one barber, without services. It shares the calendar and the shop's rules. */
export const slotHandlers = {
  // Existing appointments keep their time and price.
  setHours: (hours, { guard, user, host }) =>
    guard.write([userLockKey(user.id)], async (tx) => {
      if (await isUserErased(tx, user.id)) throw invalidCredentialsError();
      await storeHours(tx, user.id, hours, nowMsOf({ host }));
      await wakeWaitingList(tx);
      return hours;
    }),

  hours: async ({ employee_id: id }, context) => (await hoursOf(id, context)) ?? {},

  async slots({ employee_id: id, date }, context) {
    const { database, guard } = context;
    const hours = await hoursOf(id, context);
    if (hours === undefined) return [];

    const bookable = bookablePeriodOf(await readSettings(database), nowMsOf(context));
    const slots = appointmentSlotsOnDate(hours, date).filter(
      ({ startsAtMs }) => startsAtMs >= bookable.startsAtMs && startsAtMs < bookable.endsAtMs,
    );
    const day = { startsAtMs: slots[0]?.startsAtMs ?? 0, endsAtMs: slots.at(-1)?.endsAtMs ?? 0 };
    const occupied = await guard.read(
      () => occupiedPeriods(database, [id], day),
      (rows) => rows.flatMap(chatMemberLockKeys),
    );
    const taken = [...occupied, ...blocksOfBarber(await blocksDuring(database, day), id)];
    return slots.filter((slot) => !taken.some((each) => overlaps(each, slot))).map(timestampsOf);
  },

  async book({ employee_id: employeeId, starts_at: startsAt }, context) {
    const { database, guard, sagas, state, user, response } = context;
    const startsAtMs = Date.parse(startsAt);
    await state.gate.require('Booking');

    async function place(
      from: BookingDatabaseReader,
      hours: WorkingHoursConfig | undefined,
    ): Promise<Placement> {
      const settings = await readSettings(from);
      requireBookableStart(settings, startsAtMs, nowMsOf(context));
      const slot = hours && appointmentSlotStartingAt(hours, startsAtMs);
      if (hours === undefined || slot === undefined)
        throw invalidError("This time is not one of the barber's slots.");

      const isBlocked = blocksOfBarber(await blocksDuring(from, slot), employeeId).length > 0;
      if (isBlocked || (await occupiedPeriods(from, [employeeId], slot)).length > 0) throw slotTakenError();
      return { ...plainTermsOf(hours, settings), ...slot, employeeId, timeZone: hours.time_zone };
    }

    // Most requests that lose a race for a slot are refused here, without a write lock or a call to authen.
    await place(database, await hoursOf(employeeId, context));
    await requireBarber(employeeId, context);

    const appointment = await guard.write(
      chatMemberLockKeys({ customerId: user.id, employeeId }),
      async (tx) => {
        await requireActiveAccount(tx, user.id);
        const placement = await place(tx, await bookableHours(tx, employeeId));
        await addAccount(tx, user.id);
        await requireRoomForVisit(tx, user.id, nowMsOf(context));
        await spendClientQuota(tx, context);
        return submitAppointment(
          tx,
          await addAppointment(tx, { ...placement, customerId: user.id }),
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
    return rows.filter(({ heldUntilMs }) => heldUntilMs === null).map(shown);
  },

  confirm: changeHandler(appointmentTransitions.confirm),
  decline: changeHandler(appointmentTransitions.decline),
  complete: changeHandler(appointmentTransitions.complete),
  noShow: changeHandler(appointmentTransitions.noShow),
  cancel: changeHandler(appointmentTransitions.cancel),
} satisfies Partial<BookingHandlers>;

function changeHandler(transition: AppointmentTransition): BookingHandlers['confirm'] {
  return async ({ id }, context) => {
    const { guard, user, authen, state } = context;
    if (transition.to === 'completed' || transition.to === 'no_show') {
      const roster = await authen
        .roster(undefined, { timeoutMs: limits.modeTimeoutMs })
        .catch(() => undefined);
      state.lastMode = roster?.mode ?? state.lastMode;
    }

    return guard.write([], async (tx) => {
      const appointment = await findAppointment(tx, id);
      if (appointment?.customerId !== user.id && appointment?.employeeId !== user.id)
        throw notFoundError('Appointment');
      await guard.check(tx, chatMemberLockKeys(appointment));
      if (user.id !== appointment.employeeId && !transition.isForCustomer) throw permissionDeniedError();

      requireBegun(appointment, transition, context);
      return shown(await applyTransition(tx, appointment, transition, context));
    });
  };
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

async function requireBarber(id: number, { state }: BookingContext): Promise<void> {
  if ((await state.check(id))?.userType !== 'employee') throw notFoundError('Barber');
}

async function bookableHours(
  from: BookingDatabaseReader,
  employeeId: number,
): Promise<WorkingHoursConfig | undefined> {
  if (await isUserPendingDeletion(from, employeeId)) throw notFoundError('Barber');
  const row = await from
    .selectFrom('working_hours')
    .select('hours')
    .where('employee_id', '=', employeeId)
    .executeTakeFirst();
  if (row === undefined && (await isUserErased(from, employeeId))) throw notFoundError('Barber');
  return row && JSON.parse(row.hours);
}
