import type { OperationRequest } from 'holdfast/api';
import type { Roster } from '../../contracts/access.ts';
import type { AppointmentSlot } from '../../contracts/hours.ts';
import { Refusal } from '../../contracts/refusals.ts';
import type { Booker } from '../../contracts/visits.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { mailIsOffError } from '../../mail/send.ts';
import { mailDeliveryOf } from '../../mail/settings.ts';
import { digestOf, mailboxOf, networkOf, spendDailyQuota } from '../../quotas.ts';
import { errorOfRefusal, permissionDeniedError, refusalError } from '../../responses.ts';
import { type AuthenticatedCaller, invalidCredentialsError } from '../../tokens.ts';
import {
  type BookingDatabaseReader,
  type BookingTransaction,
  upcomingAppointments,
} from '../appointments.ts';
import { type BookingContext, nowMsOf } from '../context.ts';
import { isUserErased, isUserPendingDeletion } from '../deletion.ts';
import { limits } from '../limits.ts';
import { minuteMs, totalMsOf } from '../periods.ts';
import { readSettings } from '../shop/catalog.ts';
import { requireNotBlocked } from './blocking.ts';
import { addAccount, addGuest, isSameName, requireCustomer, storeAccount } from './customers.ts';
import { householdOf, idsOf, storeRelative } from './families.ts';

export type CustomerContext = BookingContext & {
  readonly user: AuthenticatedCaller | undefined;
  readonly request: Pick<OperationRequest, 'clientAddress'>;
};

export const clientKeyOf = ({ request }: CustomerContext): string => digestOf(networkOf(request));

/** Runs in a booking's transaction. It applies the quotas, stores the customer, and resolves to their id. */
export type Admission = (tx: BookingTransaction) => Promise<number>;

export async function prepareAdmission(
  booker: Booker,
  roster: Roster,
  context: CustomerContext,
): Promise<Admission> {
  const { language } = booker;
  const admit = await admissionOfCaller(booker, roster, context);
  return async (tx) => {
    const id = await admit(tx);
    if (language !== undefined)
      await tx.updateTable('customers').set({ language }).where('id', '=', id).execute();
    return id;
  };
}

async function admissionOfCaller(
  { guest, phone, for_name: name }: Booker,
  roster: Roster,
  context: CustomerContext,
): Promise<Admission> {
  const { user, authen, config, state } = context;
  await state.gate.require('Booking');

  if (user !== undefined) {
    if (user.userType !== 'customer') throw permissionDeniedError();
    const [contact] = await authen.contacts({ ids: [user.id] });
    if (contact === undefined) throw invalidCredentialsError();
    return async (tx) => {
      await admitAccount(tx, user.id, context);
      await storeAccount(tx, contact, name === undefined ? phone : '');
      return name === undefined
        ? user.id
        : storeRelative(tx, user.id, { name, email: contact.email, phone });
    };
  }

  if (guest === undefined) throw refusalError('no_contact');
  if (mailDeliveryOf(config, roster.is_demo) === 'off') throw mailIsOffError();
  return async (tx) => {
    await spendMailboxQuota(tx, guest.email, context);
    await spendClientQuota(tx, context);
    const id = await addGuest(tx, { ...guest, phone }, { isProvisional: true });
    await requireNotBlocked(tx, id);
    return id;
  };
}

export async function admitAccount(
  tx: BookingTransaction,
  id: number,
  context: CustomerContext,
): Promise<number> {
  await context.guard.check(tx, [userLockKey(id)]);
  await requireActiveAccount(tx, id);
  await addAccount(tx, id);
  await requireNotBlocked(tx, id);

  // Anybody can sign up, so a shop that limits its customers also counts the bookings of their accounts.
  const isLimited = context.state.lastMode === 'managed' || (await readSettings(tx)).upcoming_max !== null;
  if (isLimited) await spendClientQuota(tx, context);
  return id;
}

export function spendMailboxQuota(
  tx: BookingTransaction,
  email: string,
  context: BookingContext,
): Promise<void> {
  const quota = { subject: mailboxOf(email), countMax: limits.requestsPerMailboxMax };
  return spendDailyQuota(tx, 'booking_quotas', quota, nowMsOf(context));
}

export function spendClientQuota(tx: BookingTransaction, context: CustomerContext): Promise<void> {
  const quota = { subject: clientKeyOf(context), countMax: limits.requestsPerClientMax };
  return spendDailyQuota(tx, 'booking_quotas', quota, nowMsOf(context));
}

export async function requireActiveAccount(from: BookingDatabaseReader, id: number): Promise<void> {
  if (await isUserErased(from, id)) throw invalidCredentialsError();
  if (await isUserPendingDeletion(from, id)) throw refusalError('own_account_leaving');
}

/** Bounds the time that unverified guests can hold, for each client and in all. */
export async function requireRoomForHold(from: BookingDatabaseReader, clientKey: string): Promise<void> {
  const holds = await from
    .selectFrom('appointments')
    .select('held_by')
    .where('held_by', 'is not', null)
    .execute();
  const ownCount = holds.filter((hold) => hold.held_by === clientKey).length;
  if (holds.length < limits.holdsMax && ownCount < limits.holdsPerClientMax) return;

  throw errorOfRefusal(new Refusal('too_many_holds'), { retryAfterMs: limits.holdMs });
}

/** For a guest, call it only after they have proved their address, because it reveals their bookings. */
export async function requireRoomForVisit(
  from: BookingDatabaseReader,
  wanted: AppointmentSlot & { readonly customerId: number },
  context: BookingContext,
): Promise<void> {
  const { customerId } = wanted;
  const { upcoming_max: configured } = await readSettings(from);
  const countMax = configured ?? (customerId < 0 ? limits.guestUpcomingMax : undefined);
  const isManaged = context.state.lastMode === 'managed';
  if (countMax === undefined && !isManaged) return;

  const household = await householdOf(from, customerId);
  const upcoming = await upcomingAppointments(from, nowMsOf(context))
    .where('customer_id', 'in', idsOf(household))
    .where('held_until_ms', 'is', null)
    // Series and imports come from staff, so they do not use up what the customer may book.
    .where('series_id', 'is', null)
    .where('import_key', 'is', null)
    .execute();
  if (isManaged) requireWithinBookedHours([...upcoming, wanted]);
  if (countMax === undefined) return;

  const customer = await requireCustomer(from, customerId);
  const ownIds = idsOf(household.filter((member) => isSameName(member, customer)));
  const own = upcoming.filter((each) => ownIds.includes(each.customerId));
  if (own.length >= countMax) throw refusalError('too_many_visits', countMax);

  const householdMax = countMax * limits.householdSize;
  if (upcoming.length >= householdMax) throw refusalError('too_many_family_visits', householdMax);
}

/**
 * In a managed shop, bounds the upcoming time that is booked from one network address, under whatever names.
 * Returns the value for the appointment's `booked_from`.
 */
export async function claimTimeForClient(
  from: BookingDatabaseReader,
  wanted: AppointmentSlot & { readonly id?: number },
  context: CustomerContext,
): Promise<string | null> {
  if (context.state.lastMode !== 'managed') return null;

  const clientKey = clientKeyOf(context);
  const upcoming = await upcomingAppointments(from, nowMsOf(context))
    .where('booked_from', '=', clientKey)
    .execute();
  requireWithinBookedHours([...upcoming.filter(({ id }) => id !== wanted.id), wanted]);
  return clientKey;
}

function requireWithinBookedHours(periods: readonly AppointmentSlot[]): void {
  if (totalMsOf(periods) > limits.bookedHoursMax * 60 * minuteMs)
    throw refusalError('too_many_hours', limits.bookedHoursMax);
}
