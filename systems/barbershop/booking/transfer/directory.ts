import { must } from 'holdfast/std';
import { ImportError } from '../../contracts/files/problems.ts';
import { isGuest } from '../../contracts/states.ts';
import { accountIdOf, searchKeyOf } from '../core/people.ts';
import { type CustomerRow, withKeys } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { revokeDevices } from '../store/devices.ts';
import { readShopUid } from '../store/shop.ts';
import { customerPages, insertCustomers, newGuestIds, writeCustomer } from '../store/transfer.ts';
import { readNotes } from './reading/cells.ts';
import type { Person } from './reading/people.ts';

/** A customer of the shop, or one whom the import adds, who has no id until they are saved. */
export interface DirectoryEntry {
  id: number | undefined;
  person: Person;
  /** Set for an account and those for whom it books, whose address only that account can give. */
  readonly hasAccount?: boolean;
}

export type PhoneReader = (text: string) => string | undefined;

/** Returns a function that gives a customer's number in exports. It stays the same from shop to shop. */
export async function readCustomerNumbering(
  from: BookingDatabaseReader,
): Promise<(row: CustomerRow) => string> {
  const uid = await readShopUid(from);
  return ({ id, imported_number }) =>
    imported_number || `C${uid.slice(0, 6)}${isGuest(id) ? 'G' : 'A'}${Math.abs(id)}`;
}

const nameKeyOf = ({ name }: Person): string => searchKeyOf(name) || name;

const takesAddress = ({ person, hasAccount }: DirectoryEntry): boolean =>
  person.email === null && !hasAccount;

/**
 * The shop's customers during an import. A person is known by their name together with their number, their
 * address or, if the row or the record has none, their phone. Different numbers are different people.
 */
export class CustomerDirectory {
  addedCount = 0;
  readonly #readPhone: PhoneReader;
  readonly #ids = new Set<number>();
  readonly #byName = new Map<string, DirectoryEntry[]>();
  /** Spares a numbered row the search through thousands of numbered walk-ins with one name. */
  readonly #unnumberedByName = new Map<string, DirectoryEntry[]>();
  readonly #byNumber = new Map<string, DirectoryEntry>();
  readonly #phoneKeys = new Map<string, string>();
  readonly #unsaved = new Set<DirectoryEntry>();

  static async read(from: BookingDatabaseReader, readPhone: PhoneReader): Promise<CustomerDirectory> {
    const directory = new CustomerDirectory(readPhone);
    const numberOf = await readCustomerNumbering(from);
    for await (const page of customerPages(from)) {
      for (const row of page) {
        directory.#ids.add(row.id);
        const hasAccount = accountIdOf(row) !== undefined;
        directory.#index({ id: row.id, person: personOf(row), hasAccount }, numberOf(row));
      }
    }
    return directory;
  }

  private constructor(readPhone: PhoneReader) {
    this.#readPhone = readPhone;
  }

  isDeleted(id: number): boolean {
    return !this.#ids.has(id);
  }

  find(person: Person): DirectoryEntry | undefined {
    const numberKey = `${nameKeyOf(person)} ${person.number}`;
    const found = this.#byNumber.get(numberKey) ?? this.#findByContact(person);

    // From here on, a namesake with another number is not taken for this customer.
    if (found?.person.number === '' && person.number !== '') {
      found.person = { ...found.person, number: person.number };
      this.#byNumber.set(numberKey, found);
    }
    return found;
  }

  /** A calendar often has only names, so for a visit a name suffices if just one customer has it. */
  findVisitor(person: Person): DirectoryEntry | undefined {
    const found = this.find(person);
    if (found !== undefined || person.email || person.phone || person.number) return found;

    const namesakes = this.#namesakesOf(person);
    if (namesakes.length > 1) throw new ImportError('namesakes', { text: person.name });
    return namesakes[0];
  }

  add(person: Person): DirectoryEntry {
    const entry = { id: undefined, person };
    this.#index(entry, person.number);
    this.#unsaved.add(entry);
    this.addedCount++;
    return entry;
  }

  /** Adds what a customer's record lacks, and overwrites nothing. Returns whether there was anything. */
  extend(entry: DirectoryEntry, given: Person): boolean {
    const known = entry.person;
    const phone = known.phone || given.phone;
    const otherPhone = this.#isSamePhone(phone, given.phone) ? '' : given.phone;
    const email = takesAddress(entry) ? given.email : known.email;
    const otherEmail = given.email === email ? '' : (given.email ?? '');
    const news = [given.notes, otherEmail, otherPhone].filter((text) => !known.notes.includes(text));
    const additions = {
      email,
      phone,
      notes: news.length > 0 ? readNotes([known.notes, ...news]) : known.notes,
      language: known.language ?? given.language,
      isBlocked: known.isBlocked || given.isBlocked,
    };
    if (Object.entries(additions).every(([key, value]) => known[key as keyof Person] === value))
      return false;

    entry.person = { ...known, ...additions };
    this.#unsaved.add(entry);
    return true;
  }

  /** A visit's row adds only a missing address, which its reminder needs. */
  addAddress(entry: DirectoryEntry, email: string | null): void {
    if (takesAddress(entry)) this.extend(entry, { ...entry.person, email });
  }

  /** Stores the changes since the last call, and gives new customers their ids. */
  async save(tx: BookingTransaction): Promise<void> {
    const added: DirectoryEntry[] = [];
    for (const entry of this.#unsaved) {
      if (entry.id === undefined) added.push(entry);
      else {
        await writeCustomer(tx, entry.id, columnsOf(entry.person));
        if (entry.person.isBlocked) await revokeDevices(tx, [entry.id]);
      }
    }
    this.#unsaved.clear();
    if (added.length === 0) return;

    const ids = await newGuestIds(tx, added.length);
    for (const [index, entry] of added.entries()) entry.id = ids[index];
    const rows = added.map(({ id, person }) => ({ id: must(id, 'an id'), ...columnsOf(person) }));
    await insertCustomers(tx, rows);
  }

  #index(entry: DirectoryEntry, number: string): void {
    const nameKey = nameKeyOf(entry.person);
    append(this.#byName, nameKey, entry);
    if (entry.person.number === '') append(this.#unnumberedByName, nameKey, entry);
    if (number !== '') this.#byNumber.set(`${nameKey} ${number}`, entry);
  }

  /** Anyone can have typed an unconfirmed address, so such a record never joins a confirmed one. */
  #namesakesOf(person: Person): DirectoryEntry[] {
    const byName = person.number === '' ? this.#byName : this.#unnumberedByName;
    return (byName.get(nameKeyOf(person)) ?? []).filter(
      ({ person: { number, isProvisional } }) =>
        (number === '' || person.number === '') && isProvisional === person.isProvisional,
    );
  }

  #findByContact(person: Person): DirectoryEntry | undefined {
    const namesakes = this.#namesakesOf(person);
    const found = namesakes.find((each) => this.#isSameContact(person, each.person));
    if (found !== undefined || person.phone === '') return found;

    return namesakes
      .filter(takesAddress)
      .find((each) => this.#isSamePhone(person.phone, each.person.phone));
  }

  #isSameContact(given: Person, known: Person): boolean {
    if (given.email !== null) return given.email === known.email;
    if (given.phone !== '') return this.#isSamePhone(given.phone, known.phone);
    return known.email === null && known.phone === '';
  }

  #isSamePhone(one: string, other: string): boolean {
    return one === other || this.#phoneKeyOf(one) === this.#phoneKeyOf(other);
  }

  #phoneKeyOf(text: string): string {
    const key = this.#phoneKeys.get(text) ?? this.#readPhone(text) ?? searchKeyOf(text);
    this.#phoneKeys.set(text, key);
    return key;
  }
}

function append(lists: Map<string, DirectoryEntry[]>, key: string, entry: DirectoryEntry): void {
  const list = lists.get(key) ?? [];
  list.push(entry);
  lists.set(key, list);
}

const personOf = (row: CustomerRow): Person => ({
  name: row.name,
  email: row.email,
  phone: row.phone,
  number: row.imported_number ?? '',
  notes: row.notes,
  language: row.language,
  isBlocked: row.is_blocked === 1,
  isProvisional: row.is_provisional === 1,
});

const columnsOf = (person: Person) => ({
  ...withKeys(person),
  imported_number: person.number,
  notes: person.notes,
  language: person.language,
  is_blocked: Number(person.isBlocked),
  is_provisional: Number(person.isProvisional),
});
