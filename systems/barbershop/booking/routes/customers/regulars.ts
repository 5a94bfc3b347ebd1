import type { OperationRequest } from 'holdfast/api';
import { crossSiteCredentialsError, isCrossSiteWrite } from 'holdfast/service';
import { isGuest } from '../../../contracts/states.ts';
import { mailIsOffError } from '../../../mail/send.ts';
import { mailDeliveryOf, publicOriginOf } from '../../../mail/settings.ts';
import { enforce, notFoundError, permissionDeniedError, refusalError } from '../../../responses.ts';
import { type Admission, admitRegular } from '../../actions/admission.ts';
import { requireNotBlocked } from '../../actions/block.ts';
import { bookOnline, placeOnline, releaseHolds, requestKeyOf } from '../../actions/book.ts';
import { type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { verifyGuest } from '../../actions/merge.ts';
import { fetchRoster } from '../../actions/roster.ts';
import { isHold, servicesOf } from '../../core/appointment.ts';
import { newOrder } from '../../core/orders.ts';
import { hasPhone } from '../../core/people.ts';
import { limits } from '../../limits.ts';
import { findByRequestKey, lastBookedBy } from '../../store/appointments.ts';
import { readCatalog } from '../../store/catalog.ts';
import { addDevice, deleteDevice, findGuestOfDevice } from '../../store/devices.ts';
import { shownVisit } from '../../views.ts';
import { changeOwn } from './visits.ts';

const cookieName = 'barbershop_regular';
/** The gateway puts the service's prefix before this path. */
const cookiePath = '/regular';

type CookieContext = Pick<Parameters<BookingHandlers['rememberGuest']>[1], 'config' | 'response'>;

/**
 * Call it before remembering a device. The platform checks only requests that have cookies, so another
 * site's form could otherwise make this browser book for that site's author (login CSRF).
 */
export function requireSameOrigin(request: Pick<OperationRequest, 'method' | 'headers'>): void {
  if (isCrossSiteWrite(request)) throw crossSiteCredentialsError();
}

export function setDeviceCookie(secret: string, context: CookieContext): void {
  context.response.cookie(cookieName, secret, {
    path: cookiePath,
    sameSite: 'strict',
    secure: publicOriginOf(context.config).startsWith('https:') || undefined,
    maxAge: limits.deviceKeptMs / 1_000,
  });
}

/** A remembered device books for one guest without a mail to confirm. Its cookie alone opens no visit. */
export const regularHandlers = {
  async rememberGuest(access, context) {
    // Only the mailed link proves the address.
    if (context.user !== undefined) throw permissionDeniedError();
    requireSameOrigin(context.request);

    const secret = await changeOwn(access, context, async (tx, appointment) => {
      if (isHold(appointment)) throw refusalError('confirm_first');
      await requireNotBlocked(tx, appointment.customerId);

      const customerId = await verifyGuest(tx, appointment.customerId);
      if (!isGuest(customerId)) throw refusalError('sign_in_instead');
      return addDevice(tx, customerId, nowMsOf(context));
    });

    setDeviceCookie(secret, context);
  },

  async regular(_, context) {
    const { database, request, response } = context;
    response.header('cache-control', 'no-store');
    const guest = await findGuestOfDevice(database, request.cookies[cookieName], nowMsOf(context));
    if (guest === undefined) return { regular: null };

    const latest = await lastBookedBy(database, guest.id);
    const service_ids = latest === undefined ? [] : servicesOf(latest).map(({ id }) => id);
    return {
      regular: {
        name: guest.name,
        has_phone: hasPhone(guest),
        service_ids,
        employee_id: latest?.employeeId,
      },
    };
  },

  async visitRequestedAsRegular({ request }, context) {
    const { database } = context;
    const guest = await findGuestOfDevice(database, context.request.cookies[cookieName], nowMsOf(context));
    const appointment = guest && (await findByRequestKey(database, requestKeyOf(request, guest.id)));
    if (appointment === undefined) throw notFoundError('Appointment');
    return shownVisit(database, appointment, await fetchRoster(context));
  },

  async reserveAsRegular({ replaces, ...input }, context) {
    const { guard, request, config } = context;
    const roster = await fetchRoster(context);
    if (mailDeliveryOf(config, roster.is_demo) === 'off') throw mailIsOffError();

    return guard.write([], async (tx) => {
      const guest = await findGuestOfDevice(tx, request.cookies[cookieName], nowMsOf(context));
      if (guest === undefined) throw refusalError('device_forgotten');

      const requestKey = requestKeyOf(input, guest.id);
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, roster);

      await releaseHolds(tx, replaces);
      const admit: Admission = () => admitRegular(tx, guest, input, context);
      const order = enforce(newOrder(await readCatalog(tx, roster), input));
      const placement = await placeOnline(tx, order, Date.parse(input.starts_at), context);
      const booking = {
        placement,
        admit,
        mode: roster.mode,
        expected: input.expected,
        note: input.note,
        requestKey,
      };
      return shownVisit(tx, await bookOnline(tx, booking, context), roster);
    });
  },

  async forgetDevice(_, { database, request, response }) {
    await deleteDevice(database, request.cookies[cookieName] ?? '');
    response.clearCookie(cookieName, { path: cookiePath });
  },
} satisfies Partial<BookingHandlers>;
