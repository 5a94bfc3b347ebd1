// How much of the calendar one person, one mailbox and one network may take online.

import type { AppointmentSlot } from '../../contracts/hours.ts';
import { Refusal } from '../../contracts/refusals.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import { isGuest } from '../../contracts/states.ts';
import { limits } from '../limits.ts';
import { type Appointment, isHold } from './appointment.ts';
import { type KnownMode, rulesOfMode } from './modes.ts';
import { isSameName } from './people.ts';
import { hourMs, totalMsOf } from './periods.ts';

type Wanted = AppointmentSlot & Pick<Appointment, 'customerId'>;

/** Those whose mails may reach one mailbox, or for whom one account books. */
interface Household {
  readonly members: readonly { readonly id: number; readonly name: string }[];
  readonly upcoming: readonly Appointment[];
}

interface HouseholdLimits {
  /** Upcoming appointments of one person. */
  readonly countMax: number | undefined;
  readonly limitsHours: boolean;
}

/** Returns undefined if nothing limits this customer. */
export function householdLimitsOf(
  customerId: number,
  settings: ShopSettings,
  mode: KnownMode,
): HouseholdLimits | undefined {
  const countMax = settings.upcoming_max ?? (isGuest(customerId) ? limits.guestUpcomingMax : undefined);
  const limitsHours = rulesOfMode(mode).limitsVisitors;
  return countMax !== undefined || limitsHours ? { countMax, limitsHours } : undefined;
}

/** Series and imports come from staff, so they do not use up what the customer may book. */
const countsForHousehold = (each: Appointment): boolean =>
  !isHold(each) && each.seriesId === null && each.importKey === null;

export function checkHousehold(
  wanted: Wanted,
  { members, upcoming }: Household,
  { countMax, limitsHours }: HouseholdLimits,
): Refusal | undefined {
  const counted = upcoming.filter(countsForHousehold);
  const tooManyHours = limitsHours ? checkBookedHours([...counted, wanted]) : undefined;
  if (tooManyHours !== undefined || countMax === undefined) return tooManyHours;

  const customer = members.find(({ id }) => id === wanted.customerId);
  if (customer === undefined) return new Refusal('not_found', 'Customer');

  const ownIds = members.filter((member) => isSameName(member, customer)).map(({ id }) => id);
  const own = counted.filter(({ customerId }) => ownIds.includes(customerId));
  if (own.length >= countMax) return new Refusal('too_many_visits', countMax);

  const householdMax = countMax * limits.householdSize;
  return counted.length < householdMax ? undefined : new Refusal('too_many_family_visits', householdMax);
}

export function checkBookedHours(periods: readonly AppointmentSlot[]): Refusal | undefined {
  const isWithinLimit = totalMsOf(periods) <= limits.bookedHoursMax * hourMs;
  return isWithinLimit ? undefined : new Refusal('too_many_hours', limits.bookedHoursMax);
}

/** Bounds the holds of unverified guests, for each network and in all. */
export function checkRoomForHold(
  holds: readonly Pick<Appointment, 'heldBy'>[],
  clientKey: string,
): Refusal | undefined {
  const own = holds.filter(({ heldBy }) => heldBy === clientKey);
  const hasRoom = holds.length < limits.holdsMax && own.length < limits.holdsPerClientMax;
  return hasRoom ? undefined : new Refusal('too_many_holds');
}

/** Anybody can sign up, so a shop that limits its customers also counts the requests of their accounts. */
export const countsAccountRequests = (settings: ShopSettings, mode: KnownMode): boolean =>
  rulesOfMode(mode).limitsVisitors || settings.upcoming_max !== null;

/** What the shop knows of a customer's address. A `pending` one is verified by accepting the hold. */
export type AddressProof = 'none' | 'pending' | 'verified';

export function addressProofOf(customer: {
  readonly email: string | null;
  readonly is_provisional: number;
}): AddressProof {
  if (customer.email === null) return 'none';
  return customer.is_provisional === 1 ? 'pending' : 'verified';
}

export const checkAddressRule = (proof: AddressProof, settings: ShopSettings): Refusal | undefined =>
  settings.verified_email_required && proof === 'none' ? new Refusal('verified_email_required') : undefined;

/** Many customers may share a network, so a verified address is limited by its mailbox instead. */
export const countsForNetwork = (proof: AddressProof, mode: KnownMode): boolean =>
  rulesOfMode(mode).limitsVisitors && proof !== 'verified';
