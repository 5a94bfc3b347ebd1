import { notFoundError } from '../../responses.ts';
import { searchKeyOf } from '../core/people.ts';
import { limits } from '../limits.ts';
import { phoneReaderFor } from '../phones.ts';
import { isNoHold } from './appointment-rows.ts';
import { readSettings } from './catalog.ts';
import type { CustomerRow } from './customers.ts';
import type { BookingDatabaseReader } from './database.ts';
import { idsOf } from './families.ts';

function visibleCustomers(from: BookingDatabaseReader, onlyBarberId: number | undefined) {
  const all = from.selectFrom('customers').selectAll();
  if (onlyBarberId === undefined) return all;
  return all.where('id', 'in', (eb) =>
    eb.selectFrom('appointments').select('customer_id').where('employee_id', '=', onlyBarberId),
  );
}

export const requireVisibleCustomer = (
  from: BookingDatabaseReader,
  onlyBarberId: number | undefined,
  id: number,
): Promise<CustomerRow> =>
  visibleCustomers(from, onlyBarberId)
    .where('id', '=', id)
    .executeTakeFirstOrThrow(() => notFoundError('Customer'));

/** Finds those whose phone number equals the text, and then those whose details have all of its words. */
export async function searchCustomers(
  from: BookingDatabaseReader,
  onlyBarberId: number | undefined,
  text: string,
): Promise<CustomerRow[]> {
  const known = visibleCustomers(from, onlyBarberId)
    .where((eb) => {
      const bookings = eb
        .selectFrom('appointments')
        .select('appointments.id')
        .whereRef('customer_id', '=', 'customers.id')
        .where(isNoHold);
      return eb('is_provisional', '=', 0).or('is_blocked', '=', 1).or(eb.exists(bookings));
    })
    .orderBy('search');
  const containing = (words: readonly string[]) =>
    known.where((eb) =>
      eb.and(words.map((word) => eb(eb.fn<string>('lower', ['search']), 'like', `%${word}%`))),
    );

  const byWords = await containing(text.split(' ').map(searchKeyOf))
    .limit(limits.customersListedMax)
    .execute();
  if (!/\d/.test(text)) return byWords;

  const readPhone = await phoneReaderFor((await readSettings(from)).country);
  const number = readPhone(text);
  if (number === undefined) return byWords;

  // The spellings of a number differ in their prefixes, and share their last digits.
  const candidates = await containing([number.slice(-4)]).execute();
  const byPhone = candidates.filter(({ phone }) => readPhone(phone) === number);
  const others = byWords.filter(({ id }) => !idsOf(byPhone).includes(id));
  return [...byPhone, ...others].slice(0, limits.customersListedMax);
}
