import { implement, variable } from 'holdfast';
import { createGrpcUserLookup } from '../chat/people.ts';
import { BookingApi } from '../contracts/booking.ts';
import { withTransactionPhaseLogging } from '../deletion/logged.ts';
import { userLockKey } from '../deletion/wire.ts';
import { UserDeleted } from '../events.ts';
import { handleStatusRequest, permissionDeniedError } from '../responses.ts';
import { type AuthenticatedCaller, isUnauthenticatedError, openIdentityVerifier } from '../tokens.ts';
import { RollingUpgradeGate } from '../upgrade/gate.ts';
import type { Appointment } from './appointments.ts';
import { BookingOperations } from './bookings.ts';
import { bookingUserDeletionActions, eraseUser, isUserErased } from './deletion.ts';
import { AppointmentChanged, AppointmentErased } from './events.ts';
import { addAppointmentExportRoutes } from './export.ts';
import type { AppointmentSlot } from './hours.ts';
import { limits } from './limits.ts';
import { ReminderJob, sendReminder } from './reminders.ts';
import { bookingSagas } from './sagas.ts';
import { migrations } from './schema.ts';
import { appointmentTransitions } from './states.ts';

const timesOf = ({ startsAtMs, endsAtMs }: AppointmentSlot) => ({
  starts_at: new Date(startsAtMs).toISOString(),
  ends_at: new Date(endsAtMs).toISOString(),
});

const shown = (appointment: Appointment) => ({
  ...appointment,
  ...timesOf(appointment),
  employee_id: appointment.employeeId,
  customer_id: appointment.customerId,
  transaction_id: appointment.transactionId,
});

/** Working hours and appointments. Several instances share one database. */
export const booking = implement(BookingApi, {
  env: { BOOKING_CONFIRM_S: variable.number(0, limits.confirmSMax, 'seconds').default(limits.confirmS) },
  database: { migrations },
  limits: { bodyBytesMax: limits.bodyBytesMax },
  upstreams: { authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] } },
  publishes: [AppointmentChanged, AppointmentErased],
  sagas: bookingSagas,
  start(context) {
    const check = createGrpcUserLookup(context);
    const identities = openIdentityVerifier<AuthenticatedCaller>(context, {
      claimed: check,
      async holder(token, isDirect) {
        await context.guard.wait([userLockKey(token.id)]);
        if (await isUserErased(context.database, token.id)) return undefined;
        return isDirect ? check(token.id) : token;
      },
    });
    return {
      check,
      identities,
      gate: new RollingUpgradeGate(context.discovery),
      clock: context.host.clock,
    };
  },
  stop({ identities, gate }) {
    identities.close();
    gate.close();
  },
  authenticate: ({ headers }, { state: { identities } }) =>
    identities.identify(headers).catch((error: unknown) => {
      throw identities.isLab && !headers.authorization && isUnauthenticatedError(error)
        ? permissionDeniedError()
        : error;
    }),
  authorize: {
    setHours: (user) => user.userType === 'employee',
    book: (user) => user.userType === 'customer',
  },
  middleware: [
    ({ state, database, guard, sagas, config }, next) =>
      next({
        bookings: new BookingOperations({
          ...state,
          database,
          guard,
          sagas,
          confirmMs: config.BOOKING_CONFIRM_S * 1_000,
        }),
      }),
  ],
  errorBody({ message, fields }) {
    const problems = fields?.slice(0, 5).map((each) => `${each.field || 'body'}: ${each.message}`);
    return { detail: problems ? `${problems.join('; ')}.` : message };
  },
  handlers: {
    async setHours(hours, { bookings, user }) {
      await bookings.setHours(user.id, hours);
      return hours;
    },
    hours: async ({ employee_id: id }, { bookings }) => (await bookings.hoursOf(id)) ?? {},
    slots: async ({ employee_id: id, date }, { bookings }) =>
      (await bookings.freeSlots(id, date)).map(timesOf),
    async book({ employee_id: id, starts_at: startsAt }, { bookings, user, response }) {
      const appointment = await bookings.book(user.id, id, Date.parse(startsAt));
      response.header('x-transaction-id', appointment.transactionId);
      return shown(appointment);
    },
    appointments: async (_, { bookings, user }) => (await bookings.list(user.id)).map(shown),
    confirm: ({ id }, { bookings, user }) =>
      bookings.change(user.id, id, appointmentTransitions.confirm).then(shown),
    decline: ({ id }, { bookings, user }) =>
      bookings.change(user.id, id, appointmentTransitions.decline).then(shown),
    complete: ({ id }, { bookings, user }) =>
      bookings.change(user.id, id, appointmentTransitions.complete).then(shown),
    noShow: ({ id }, { bookings, user }) =>
      bookings.change(user.id, id, appointmentTransitions.noShow).then(shown),
    cancel: ({ id }, { bookings, user }) =>
      bookings.change(user.id, id, appointmentTransitions.cancel).then(shown),
    status: handleStatusRequest,
  },
  allow: { actions: ['gateway'] },
  actions: ({ sagas, state, log }) =>
    withTransactionPhaseLogging(bookingUserDeletionActions({ ...state, sagas }), log),
  jobs: {
    remind: {
      on: ReminderJob,
      handle: ({ payload }, { tx, sagas, state }) => sendReminder(tx, payload.id, { ...state, sagas }),
    },
  },
  consumers: {
    // Erases a user who was deleted with `DELETE /authen/users/delete/<id>`, which publishes an event instead
    // of running a cross-service transaction.
    'erase-user': {
      on: UserDeleted,
      handle: ({ payload }, { tx, sagas, state }) => eraseUser(tx, payload.userId, { ...state, sagas }),
    },
  },
  http: addAppointmentExportRoutes,
});
