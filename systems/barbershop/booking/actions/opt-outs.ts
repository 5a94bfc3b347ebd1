import type { CustomerRow } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { familyOf, idsOf } from '../store/families.ts';
import {
  addOptOut,
  customersWithOptOut,
  deleteOptOut,
  hasOptOut,
  type OptOutTable,
} from '../store/opt-outs.ts';

// One person reads a family's messages, so the opt-out of any member holds for all, also for later ones.

const readerOf =
  (table: OptOutTable) =>
  async (from: BookingDatabaseReader, customerId: number): Promise<boolean> =>
    !(await hasOptOut(from, table, idsOf(await familyOf(from, customerId))));

const writerOf =
  (table: OptOutTable) =>
  async (tx: BookingTransaction, customerId: number, isOn: boolean): Promise<void> => {
    const change = isOn ? deleteOptOut : addOptOut;
    for (const { id } of await familyOf(tx, customerId)) await change(tx, table, id);
  };

export const wantsRatingMails = readerOf('rating_opt_outs');
export const setWantsRatingMails = writerOf('rating_opt_outs');

export const wantsTexts = readerOf('text_opt_outs');
export const setWantsTexts = writerOf('text_opt_outs');

export interface OptOuts {
  readonly refusesRatingMails: boolean;
  readonly refusesTexts: boolean;
}

/** Reads all opt-outs at once, for a file of many customers. */
export async function readOptOuts(
  from: BookingDatabaseReader,
): Promise<(customer: CustomerRow) => OptOuts> {
  const refusesRatingMails = isInFamilyOfAny(await customersWithOptOut(from, 'rating_opt_outs'));
  const refusesTexts = isInFamilyOfAny(await customersWithOptOut(from, 'text_opt_outs'));
  return (customer) => ({
    refusesRatingMails: refusesRatingMails(customer),
    refusesTexts: refusesTexts(customer),
  });
}

/** As in `familyOf`, a family shares an address, or books through one account. */
function isInFamilyOfAny(members: readonly CustomerRow[]): (customer: CustomerRow) => boolean {
  const headIdOf = ({ id, guardian_id: guardianId }: CustomerRow): number => guardianId ?? id;
  const headIds = new Set(members.map(headIdOf));
  const addresses = new Set(members.flatMap(({ email }) => email ?? []));
  return (customer) => headIds.has(headIdOf(customer)) || addresses.has(customer.email ?? '');
}
