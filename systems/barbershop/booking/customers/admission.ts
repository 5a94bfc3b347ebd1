import { HoldfastError } from 'holdfast';
import type { OperationRequest } from 'holdfast/api';
import type { Roster } from '../../contracts/access.ts';
import type { Booker } from '../../contracts/visits.ts';
import { userLockKey } from '../../deletion/wire.ts';
import { mailIsOffError } from '../../mail/send.ts';
import { mailDeliveryOf } from '../../mail/settings.ts';
import { digestOf, mailboxOf, spendDailyQuota } from '../../quotas.ts';
import { permissionDeniedError } from '../../responses.ts';
import { type AuthenticatedCaller, invalidCredentialsError } from '../../tokens.ts';
import {
  type BookingDatabaseReader,
  type BookingTransaction,
  upcomingAppointments,
} from '../appointments.ts';
import { type BookingContext, nowMsOf } from '../context.ts';
import { isUserErased, isUserPendingDeletion } from '../deletion.ts';
import { invalidError } from '../errors.ts';
import { limits } from '../limits.ts';
import { readSettings } from '../shop/catalog.ts';
import { addGuest, requireCustomer, storeAccount } from './customers.ts';

export type CustomerContext = BookingContext & {
  readonly user: AuthenticatedCaller | undefined;
  readonly request: OperationRequest;
};

export const clientKeyOf = ({ state, request }: CustomerContext): string =>
  digestOf(state.identities.gateways.clientOf(request));

/**
 * Prepares to admit an account or a guest. The returned function runs in the booking's transaction: it
 * applies the daily quotas, stores the customer, and resolves to their id.
 */
export async function prepareAdmission(
  { guest, phone }: Booker,
  roster: Roster,
  context: CustomerContext,
): Promise<(tx: BookingTransaction) => Promise<number>> {
  const { user, authen, config, guard, state } = context;
  await state.gate.require('Booking');

  if (user !== undefined) {
    if (user.userType !== 'customer') throw permissionDeniedError();
    const [contact] = await authen.contacts({ ids: [user.id] });
    if (contact === undefined) throw invalidCredentialsError();
    return async (tx) => {
      await guard.check(tx, [userLockKey(user.id)]);
      await requireActiveAccount(tx, user.id);
      await spendClientQuota(tx, context);
      await storeAccount(tx, contact, phone);
      return user.id;
    };
  }

  if (guest === undefined) throw invalidError('Sign in, or give your name and email address.');
  if (mailDeliveryOf(config, roster.is_demo) === 'off') throw mailIsOffError();
  return async (tx) => {
    await spendDailyQuota(
      tx,
      'booking_quotas',
      mailboxOf(guest.email),
      limits.requestsPerMailboxMax,
      nowMsOf(context),
    );
    await spendClientQuota(tx, context);
    return addGuest(tx, { ...guest, phone }, { isProvisional: true });
  };
}

/** Anybody can sign up, so a shop that limits its customers also counts the bookings of their accounts. */
export async function spendClientQuota(tx: BookingTransaction, context: CustomerContext): Promise<void> {
  const isLimited = context.user === undefined || (await readSettings(tx)).upcoming_max !== null;
  if (isLimited)
    await spendDailyQuota(
      tx,
      'booking_quotas',
      clientKeyOf(context),
      limits.requestsPerClientMax,
      nowMsOf(context),
    );
}

export async function requireActiveAccount(from: BookingDatabaseReader, id: number): Promise<void> {
  if (await isUserErased(from, id)) throw invalidCredentialsError();
  if (await isUserPendingDeletion(from, id))
    throw new HoldfastError('permission_denied', 'Your account is being deleted.');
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

  const text = 'Too many bookings are unconfirmed. Open the link in your mail first, or try again later.';
  throw new HoldfastError('resource_exhausted', text, { retryAfterMs: limits.holdMs });
}

/** The ids of a customer, and of all others whose mails reach the same mailbox. */
export async function householdOf(from: BookingDatabaseReader, id: number): Promise<number[]> {
  const { mailbox } = await requireCustomer(from, id);
  if (mailbox === null) return [id];
  const rows = await from.selectFrom('customers').select('id').where('mailbox', '=', mailbox).execute();
  return rows.map((row) => row.id);
}

/** For a guest, call it only after they have proved their address, because it reveals their bookings. */
export async function requireRoomForVisit(
  from: BookingDatabaseReader,
  customerId: number,
  nowMs: number,
): Promise<void> {
  const { upcoming_max: configured } = await readSettings(from);
  const countMax = configured ?? (customerId < 0 ? limits.guestUpcomingMax : undefined);
  if (countMax === undefined) return;

  const upcoming = await upcomingAppointments(from, nowMs)
    .where('customer_id', 'in', await householdOf(from, customerId))
    .where('held_until_ms', 'is', null)
    .execute();
  if (upcoming.length < countMax) return;
  throw new HoldfastError(
    'aborted',
    `You have reached the limit of ${countMax} upcoming appointments. Cancel one, or call the shop.`,
  );
}
