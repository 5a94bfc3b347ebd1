import { sql } from 'holdfast';
import { slotOccupyingStates } from '../../contracts/states.ts';
import { notFoundError } from '../../responses.ts';
import { compareNameMatches, nameMatchOf } from '../core/name-match.ts';
import { looseKeyOf, looseSpellings, searchKeyOf, walkInNames } from '../core/people.ts';
import { limits } from '../limits.ts';
import { callingCodeOf, phoneReaderFor } from '../phones.ts';
import { readAliases } from './aliases.ts';
import { isNoHold } from './appointment-rows.ts';
import { readSettings } from './catalog.ts';
import { type CustomerRow, customersOf } from './customers.ts';
import type { BookingDatabaseReader } from './database.ts';

const searchColumn = sql<string>`search`;

/** What `looseKeyOf` makes of a record's details. */
export const looseSearchColumn = looseSpellings.reduce(
  (column, [spelling, plain]) => sql<string>`replace(${column}, ${sql.lit(spelling)}, ${sql.lit(plain)})`,
  searchColumn,
);

/** Whether a record's details contain a key. Unlike LIKE, this means the same on both databases. */
export const containsKey = (key: string, column = searchColumn) =>
  sql<boolean>`replace(${column}, ${key}, '') != ${column}`;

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

type Candidate = Pick<CustomerRow, 'id' | 'name' | 'phone' | 'search'>;

/** A guest who has only asked for a link is not a customer yet, and nor is a walk-in without any details. */
const knownCustomers = (from: BookingDatabaseReader, onlyBarberId: number | undefined) =>
  visibleCustomers(from, onlyBarberId)
    .clearSelect()
    .select(['id', 'name', 'phone', 'search'])
    .where((eb) => eb('name', 'not in', walkInNames).or('phone', '!=', '').or('email', 'is not', null))
    .where((eb) => {
      const bookings = eb
        .selectFrom('appointments')
        .select('appointments.id')
        .whereRef('customer_id', '=', 'customers.id')
        .where(isNoHold);
      return eb('is_provisional', '=', 0).or('is_blocked', '=', 1).or(eb.exists(bookings));
    });

type KnownCustomers = ReturnType<typeof knownCustomers>;

const compareNames = (one: Candidate, other: Candidate): number =>
  one.search.localeCompare(other.search, 'en');

/**
 * Finds those whose phone number equals the text, and then those whose details have all of its words, in any
 * spelling or in their name before a merge. Without a word, it lists the customers by name.
 */
export async function searchCustomers(
  from: BookingDatabaseReader,
  onlyBarberId: number | undefined,
  text: string,
): Promise<CustomerRow[]> {
  const known = knownCustomers(from, onlyBarberId);
  const words = text.split(/\s+/).filter((word) => searchKeyOf(word) !== '');
  const found =
    words.length === 0 ? (await known.execute()).sort(compareNames) : await withWords(from, known, words);

  if (/\d/.test(text)) {
    const { country } = await readSettings(from);
    const readPhone = await phoneReaderFor(country);
    const number = readPhone(text);
    // The spellings of a number differ in their prefixes, and share their last digits.
    const alike = number === undefined ? [] : await known.where(containsKey(number.slice(-4))).execute();
    const equal = alike.filter(({ phone }) => readPhone(phone) === number);
    found.unshift(...equal.sort(await latestVisitOrderOf(from, equal)));

    const respelled = withOtherPrefix(searchKeyOf(text), await callingCodeOf(country));
    if (respelled !== undefined) found.push(...(await withWords(from, known, [respelled])));
  }

  const ids = [...new Set(found.map(({ id }) => id))].slice(0, limits.customersListedMax);
  const rows = await customersOf(
    from,
    ids.map((customerId) => ({ customerId })),
  );
  return ids.flatMap((id) => rows.get(id) ?? []);
}

/** The best matches: whole words first, then beginnings of words, and among equals the latest visit. */
async function withWords(
  from: BookingDatabaseReader,
  known: KnownCustomers,
  words: readonly string[],
): Promise<Candidate[]> {
  const aliases = (await readAliases(from))
    .filter(({ name }) => words.every((word) => looseKeyOf(name).includes(looseKeyOf(word))))
    .slice(0, limits.idsPerQueryMax);
  const mergedIds = aliases.map((alias) => alias.customer_id);
  const candidates = await known
    .where((eb) => {
      const asTyped = eb.and(words.map((word) => containsKey(searchKeyOf(word))));
      const respelled = eb.and(words.map((word) => containsKey(looseKeyOf(word), looseSearchColumn)));
      return eb.or([asTyped, respelled, ...(mergedIds.length > 0 ? [eb('id', 'in', mergedIds)] : [])]);
    })
    .execute();

  const matches = candidates
    .map((candidate) => {
      const formerNames = aliases
        .filter((each) => each.customer_id === candidate.id)
        .map(({ name }) => name);
      return { ...candidate, ...nameMatchOf(words, [candidate.name, candidate.search, ...formerNames]) };
    })
    .sort(compareNameMatches);

  // Visits are read only for those who can still be listed.
  const lastListed = matches[limits.customersListedMax - 1];
  const contenders = matches.filter((each) => !lastListed || compareNameMatches(each, lastListed) <= 0);
  const compareVisits = await latestVisitOrderOf(from, contenders);
  return contenders.sort((one, other) => compareNameMatches(one, other) || compareVisits(one, other));
}

/** Returns a comparison that puts the latest visit first, also a coming one, and then goes by name. */
async function latestVisitOrderOf(
  from: BookingDatabaseReader,
  candidates: readonly Candidate[],
): Promise<(one: Candidate, other: Candidate) => number> {
  const ids = candidates.map(({ id }) => id);
  const latestMsById = new Map<number, number>();
  while (ids.length > 0) {
    const rows = await from
      .selectFrom('appointments')
      .select((eb) => ['customer_id', eb.fn.max('starts_at_ms').as('latest_ms')])
      .where('customer_id', 'in', ids.splice(0, limits.idsPerQueryMax))
      .where('state', 'in', slotOccupyingStates)
      .where(isNoHold)
      .groupBy('customer_id')
      .execute();
    for (const row of rows) latestMsById.set(row.customer_id, Number(row.latest_ms));
  }

  const latestMsOf = ({ id }: Candidate): number => latestMsById.get(id) ?? 0;
  return (one, other) => latestMsOf(other) - latestMsOf(one) || compareNames(one, other);
}

/** Turns the start of a number from "0171" into "49171", or the reverse. */
function withOtherPrefix(digits: string, callingCode: string): string | undefined {
  if (/^0[1-9]/.test(digits)) return callingCode + digits.slice(1);

  const international = digits.replace(/^00/, '');
  const national = international.slice(callingCode.length);
  return national !== '' && international.startsWith(callingCode) ? `0${national}` : undefined;
}
