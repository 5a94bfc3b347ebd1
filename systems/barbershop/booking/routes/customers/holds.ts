import { must } from 'holdfast/std';
import { isGuest } from '../../../contracts/states.ts';
import type { BookingRequest } from '../../../contracts/visits.ts';
import { chatMemberLockKeys } from '../../../deletion/wire.ts';
import { enforce, notFoundError } from '../../../responses.ts';
import { acceptHold, releaseHolds, requestKeyOf } from '../../actions/book.ts';
import { checkConfirmationCode } from '../../actions/codes.ts';
import { type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { type Appointment, isHold } from '../../core/appointment.ts';
import { findAppointment, findByRequestKey } from '../../store/appointments.ts';
import type { BookingDatabaseReader } from '../../store/database.ts';
import { addDevice } from '../../store/devices.ts';
import { shownVisit } from '../../views.ts';
import { requireSameOrigin, setDeviceCookie } from './regulars.ts';

/** What the browser that has asked for a time can do without the mailed link. */
export const holdHandlers = {
  releaseHold: (request, { database }) =>
    database.transaction().execute((tx) => releaseHolds(tx, [request])),

  async holdStatus({ request }, context) {
    const appointment = await findRequested(context.database, request);
    if (appointment === undefined) return { status: 'gone' };
    if (!isHold(appointment)) return { status: 'accepted' };
    return { status: appointment.heldUntilMs > nowMsOf(context) ? 'held' : 'gone' };
  },

  async requestedVisit({ request }, context) {
    const { database } = context;
    const appointment = await findRequested(database, request);
    if (appointment === undefined) throw notFoundError('Appointment');
    return shownVisit(database, appointment, await fetchRoster(context));
  },

  async acceptByCode({ request, code, remembers_device: remembers }, context) {
    if (remembers) requireSameOrigin(context.request);

    const roster = await fetchRoster(context);
    const nowMs = nowMsOf(context);

    const outcome = await context.guard.write([], async (tx) => {
      const held = await findRequested(tx, request);
      if (!isHold(held) || held.heldUntilMs <= nowMs) throw notFoundError('Appointment');
      await context.guard.check(tx, chatMemberLockKeys(held));

      const refusal = await checkConfirmationCode(tx, held, code, nowMs);
      if (refusal !== undefined) return refusal;

      await acceptHold(tx, held, roster, context);
      const booked = must(await findAppointment(tx, held.id), 'the accepted hold');
      // The guest may have turned out to be the holder of an account, who has to sign in instead.
      const isRemembered = remembers && isGuest(booked.customerId);
      return {
        visit: await shownVisit(tx, booked, roster),
        secret: isRemembered ? await addDevice(tx, booked.customerId, nowMs) : undefined,
      };
    });

    const { visit, secret } = enforce(outcome);
    if (secret !== undefined) setDeviceCookie(secret, context);
    return visit;
  },
} satisfies Partial<BookingHandlers>;

const findRequested = (
  from: BookingDatabaseReader,
  request: BookingRequest,
): Promise<Appointment | undefined> => findByRequestKey(from, requestKeyOf(request, undefined));
