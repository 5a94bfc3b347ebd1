import { mailIsOffError } from '../../mail/send.ts';
import { mailDeliveryOf, publicOriginOf } from '../../mail/settings.ts';
import { digestOf } from '../../quotas.ts';
import { permissionDeniedError, refusalError } from '../../responses.ts';
import { allAppointments, findByRequestKey, requestKeyOf, servicesOf } from '../appointments.ts';
import { type BookingHandlers, nowMsOf } from '../context.ts';
import { limits } from '../limits.ts';
import { newOrder } from '../orders.ts';
import { fetchRoster, readCatalog } from '../shop/catalog.ts';
import { shownVisit } from '../views.ts';
import { type Admission, spendClientQuota, spendMailboxQuota } from './admission.ts';
import { requireNotBlocked } from './blocking.ts';
import { updateCustomer, verifyGuest } from './customers.ts';
import { addDevice, findGuestOfDevice } from './devices.ts';
import { changeOwn } from './handlers.ts';
import { hasPhone } from './house-rules.ts';
import { bookOnline, placeOnline } from './online-booking.ts';

const cookieName = 'barbershop_regular';
/** The gateway puts the service's prefix before this path. */
const cookiePath = '/regular';

/** A remembered device books for one guest without a mail to confirm. It can read and change no visit. */
export const regularHandlers = {
  async rememberGuest(access, context) {
    // Only the mailed link proves the address.
    if (context.user !== undefined) throw permissionDeniedError();

    const secret = await changeOwn(access, context, async (tx, appointment) => {
      if (appointment.heldUntilMs !== null) throw refusalError('confirm_first');
      await requireNotBlocked(tx, appointment.customerId);

      const customerId = await verifyGuest(tx, appointment.customerId);
      if (customerId > 0) throw refusalError('sign_in_instead');
      return addDevice(tx, customerId, nowMsOf(context));
    });

    context.response.cookie(cookieName, secret, {
      path: cookiePath,
      sameSite: 'strict',
      secure: publicOriginOf(context.config).startsWith('https:') || undefined,
      maxAge: limits.deviceKeptMs / 1_000,
    });
  },

  async regular(_, context) {
    const { database, request, response } = context;
    response.header('cache-control', 'no-store');
    const guest = await findGuestOfDevice(database, request.cookies[cookieName], nowMsOf(context));
    if (guest === undefined) return { regular: null };

    const latest = await allAppointments(database)
      .where('customer_id', '=', guest.id)
      .orderBy('id', 'desc')
      .limit(1)
      .executeTakeFirst();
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

  async reserveAsRegular(input, context) {
    const { guard, request, config } = context;
    const roster = await fetchRoster(context);
    if (mailDeliveryOf(config, roster.is_demo) === 'off') throw mailIsOffError();

    return guard.write([], async (tx) => {
      const guest = await findGuestOfDevice(tx, request.cookies[cookieName], nowMsOf(context));
      if (guest === undefined) throw refusalError('device_forgotten');

      const requestKey = requestKeyOf(input, guest.id);
      const earlier = await findByRequestKey(tx, requestKey);
      if (earlier !== undefined) return shownVisit(tx, earlier, roster);

      const admit: Admission = async () => {
        await requireNotBlocked(tx, guest.id);
        await spendMailboxQuota(tx, guest.email ?? '', context);
        await spendClientQuota(tx, context);
        await updateCustomer(tx, {
          ...guest,
          phone: hasPhone(guest) ? guest.phone : input.phone || guest.phone,
          language: input.language ?? guest.language,
        });
        return guest.id;
      };
      const order = newOrder(await readCatalog(tx, roster), input);
      const placement = await placeOnline(tx, order, Date.parse(input.starts_at), context);
      const booking = { placement, admit, isVerified: true, note: input.note, requestKey };
      return shownVisit(tx, await bookOnline(tx, booking, context), roster);
    });
  },

  async forgetDevice(_, { database, request, response }) {
    await database
      .deleteFrom('guest_devices')
      .where('digest', '=', digestOf(request.cookies[cookieName] ?? ''))
      .execute();
    response.clearCookie(cookieName, { path: cookiePath });
  },
} satisfies Partial<BookingHandlers>;
