import type { OperationRequest } from 'holdfast/api';
import type { Roster } from '../../contracts/access.ts';
import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { Booker } from '../../contracts/visits.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { mailIsOffError } from '../../mail/send.ts';
import { mailDeliveryOf } from '../../mail/settings.ts';
import { digestOf, mailboxOf, networkOf, spendDailyQuota } from '../../quotas.ts';
import { enforce, errorOfRefusal, permissionDeniedError, refusalError } from '../../responses.ts';
import { type AuthenticatedCaller, invalidCredentialsError } from '../../tokens.ts';
import {
  checkBookedHours,
  checkHousehold,
  checkRoomForHold,
  countsAccountRequests,
  householdLimitsOf,
} from '../core/admission.ts';
import type { KnownMode } from '../core/modes.ts';
import { hasPhone } from '../core/people.ts';
import { limits } from '../limits.ts';
import { holdsOfGuests, upcomingOfCustomers, upcomingOfNetwork } from '../store/appointments.ts';
import { readSettings } from '../store/catalog.ts';
import {
  addAccount,
  addGuest,
  type CustomerRow,
  findCustomer,
  requireCustomer,
  setCustomerLanguage,
  updateCustomer,
} from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { isUserErased, isUserPendingDeletion } from '../store/deletions.ts';
import { householdOf, idsOf } from '../store/families.ts';
import { storeAccount, storeRelative } from './accounts.ts';
import { requireNotBlocked } from './block.ts';
import { type BookingContext, nowMsOf } from './context.ts';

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
  const { language, locale } = booker;
  const admit = await admissionOfCaller(booker, roster, context);
  return async (tx) => {
    const id = await admit(tx);
    if (language !== undefined) await setCustomerLanguage(tx, id, language, locale);
    return id;
  };
}

async function admissionOfCaller(
  { guest, phone, for_name: name }: Booker,
  roster: Roster,
  context: CustomerContext,
): Promise<Admission> {
  const { user, authen, config } = context;

  if (user !== undefined) {
    if (user.userType !== 'customer') throw permissionDeniedError();
    const [contact] = await authen.contacts({ ids: [user.id] });
    if (contact === undefined) throw invalidCredentialsError();
    return async (tx) => {
      await admitAccount(tx, user.id, roster.mode, context);
      await storeAccount(tx, contact, context, name === undefined ? phone : '');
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
  mode: KnownMode,
  context: CustomerContext,
): Promise<number> {
  await context.guard.check(tx, [userLockKey(id)]);
  await requireActiveAccount(tx, id);
  await addAccount(tx, id);
  await requireNotBlocked(tx, id);

  if (countsAccountRequests(await readSettings(tx), mode)) await spendClientQuota(tx, context);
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
  const holds = await holdsOfGuests(from);
  const refusal = checkRoomForHold(holds, clientKey);
  if (refusal !== undefined) throw errorOfRefusal(refusal, { retryAfterMs: limits.holdMs });
}

/** For a guest, call it only after they have proved their address, because it reveals their bookings. */
export async function requireRoomForVisit(
  from: BookingDatabaseReader,
  wanted: AppointmentSlot & { readonly customerId: number },
  mode: KnownMode,
  context: BookingContext,
): Promise<void> {
  const { customerId } = wanted;
  const allowed = householdLimitsOf(customerId, await readSettings(from), mode);
  if (allowed === undefined) return;

  const members = await householdOf(from, customerId);
  const upcoming = await upcomingOfCustomers(from, idsOf(members), nowMsOf(context));
  enforce(checkHousehold(wanted, { members, upcoming }, allowed));
}

/** Bounds the unverified time of one network. Returns the appointment's `bookedFrom`. */
export async function claimTimeForClient(
  from: BookingDatabaseReader,
  wanted: AppointmentSlot,
  context: CustomerContext,
): Promise<string> {
  const clientKey = clientKeyOf(context);
  const upcoming = await upcomingOfNetwork(from, clientKey, nowMsOf(context));
  enforce(checkBookedHours([...upcoming, wanted]));
  return clientKey;
}

/** A number that the shop already has suffices, and for a child so does the parent's. */
export async function applyPhoneRule(from: BookingDatabaseReader, customerId: number): Promise<void> {
  if (!(await readSettings(from)).phone_required) return;

  const customer = await requireCustomer(from, customerId);
  const guardian =
    customer.guardian_id === null ? undefined : await findCustomer(from, customer.guardian_id);
  if (!hasPhone(customer) && !hasPhone(guardian)) throw refusalError('phone_required');
}

export async function admitRegular(
  tx: BookingTransaction,
  guest: CustomerRow,
  input: Pick<Booker, 'phone' | 'language' | 'locale'>,
  context: CustomerContext,
): Promise<number> {
  await requireNotBlocked(tx, guest.id);
  await spendMailboxQuota(tx, guest.email ?? '', context);
  await spendClientQuota(tx, context);
  await updateCustomer(tx, {
    ...guest,
    phone: hasPhone(guest) ? guest.phone : input.phone || guest.phone,
    language: input.language ?? guest.language,
    locale: input.locale ?? guest.locale,
  });
  return guest.id;
}
