import { must } from 'holdfast/std';
import { limits } from '../../contracts/files/limits.ts';
import { isGuest } from '../../contracts/states.ts';
import { type OptOuts, readOptOuts } from '../actions/opt-outs.ts';
import { accountIdOf, searchKeyOf } from '../core/people.ts';
import type { PhoneReader } from '../phones.ts';
import { readAliases } from '../store/aliases.ts';
import { type CustomerRow, withKeys } from '../store/customers.ts';
import type { BookingDatabaseReader, BookingTransaction } from '../store/database.ts';
import { revokeDevices } from '../store/devices.ts';
import { addOptOut } from '../store/opt-outs.ts';
import { readShopUid } from '../store/shop.ts';
import { customerPages, insertCustomers, newGuestIds, writeCustomer } from '../store/transfer.ts';
import { CustomerIndex, type DirectoryEntry, takesAddress } from './customer-index.ts';
import { asNotes } from './reading/cells.ts';
import type { Person } from './reading/people.ts';

/** Whom the row of a visit can mean. */
export interface VisitorMatch {
  /** Undefined if the visit needs a new record. */
  readonly entry: DirectoryEntry | undefined;
  readonly candidates: ReadonlySet<DirectoryEntry>;
  readonly isAmbiguous: boolean;
  /** The only customer with the row's name, if an address or an account would then reach the visit. */
  readonly namesake?: DirectoryEntry;
}

/** Returns a function that gives a customer's number in exports. It stays the same from shop to shop. */
export async function readCustomerNumbering(
  from: BookingDatabaseReader,
): Promise<(row: Pick<CustomerRow, 'id' | 'imported_number'>) => string> {
  const uid = await readShopUid(from);
  return ({ id, imported_number }) =>
    imported_number || `C${uid.slice(0, 6)}${isGuest(id) ? 'G' : 'A'}${Math.abs(id)}`;
}

/** The shop's customers during an import, with the changes that it has yet to store. */
export class CustomerDirectory {
  addedCount = 0;
  readonly #readPhone: PhoneReader;
  readonly #index = new CustomerIndex((phone) => this.#phoneKeyOf(phone));
  readonly #byId = new Map<number, DirectoryEntry>();
  readonly #phoneKeys = new Map<string, string>();
  readonly #unsaved = new Set<DirectoryEntry>();

  static async read(from: BookingDatabaseReader, readPhone: PhoneReader): Promise<CustomerDirectory> {
    const directory = new CustomerDirectory(readPhone);
    const numberOf = await readCustomerNumbering(from);
    const optOutsOf = await readOptOuts(from);
    const aliasesById = Map.groupBy(await readAliases(from), (alias) => alias.customer_id);

    for await (const page of customerPages(from)) {
      for (const row of page) {
        const optOuts = optOutsOf(row);
        const aliases = (aliasesById.get(row.id) ?? []).flatMap((alias) => [
          {
            person: personOf({ ...row, ...alias }, optOuts),
            exportedNumber: numberOf({ ...alias, id: alias.former_id }),
          },
          { person: personOf({ ...row, name: alias.name }, optOuts) },
        ]);
        const hasAccount = accountIdOf(row) !== undefined;
        const entry = {
          id: row.id,
          person: personOf(row, optOuts),
          exportedNumber: numberOf(row),
          aliases,
          hasAccount,
          isStandIn: !hasAccount && row.imported_number === '' && row.notes === '' && aliases.length === 0,
        };
        directory.#byId.set(row.id, entry);
        directory.#index.add(entry);
      }
    }
    return directory;
  }

  private constructor(readPhone: PhoneReader) {
    this.#readPhone = readPhone;
  }

  /** Undefined for a customer who has been deleted. */
  stored(id: number): DirectoryEntry | undefined {
    return this.#byId.get(id);
  }

  find(person: Person): DirectoryEntry | undefined {
    const [first] = this.#index.matching(person);
    return first && this.#numbered(first, person);
  }

  /** A calendar often has only names. Among several customers none is guessed, and no name gives access. */
  findVisitor(person: Person): VisitorMatch {
    const hasOnlyName = !(person.email || person.phone || person.number);
    const candidates = hasOnlyName ? this.#index.namesakesOf(person) : this.#index.matching(person);
    const standIn = this.#index.standInFor(person);

    const namesake = hasOnlyName ? soleCandidateOf(candidates, standIn) : undefined;
    if (namesake !== undefined && (namesake.hasAccount || namesake.person.email !== null))
      return { entry: standIn, candidates, isAmbiguous: false, namesake };
    if (candidates.size > 1) return { entry: standIn, candidates, isAmbiguous: true };

    const [only] = candidates;
    const entry = only && this.#numbered(only, person);
    return { entry, candidates: new Set(only && [only]), isAmbiguous: false };
  }

  add(person: Person, { isStandIn = false }: { isStandIn?: boolean } = {}): DirectoryEntry {
    const entry = { id: undefined, person, isStandIn };
    this.#index.add(entry);
    this.#unsaved.add(entry);
    this.addedCount++;
    return entry;
  }

  /** Adds what a customer's record lacks, and overwrites nothing. Returns whether there was anything. */
  extend(entry: DirectoryEntry, given: Person): boolean {
    const known = entry.person;
    const phone = known.phone || given.phone;
    const otherPhone = this.#isSamePhone(phone, given.phone) ? '' : given.phone;
    const email = gainsAddress(entry, given.email) ? given.email : known.email;
    const otherEmail = given.email === email ? '' : (given.email ?? '');
    const additions = {
      email,
      phone,
      notes: notesWith(known.notes, [given.notes, otherEmail, otherPhone]),
      language: known.language ?? given.language,
      isBlocked: known.isBlocked || given.isBlocked,
      refusesRatingMails: known.refusesRatingMails || given.refusesRatingMails,
      refusesTexts: known.refusesTexts || given.refusesTexts,
    };
    if (Object.entries(additions).every(([key, value]) => known[key as keyof Person] === value))
      return false;

    this.#index.update(entry, { ...known, ...additions });
    this.#unsaved.add(entry);
    return true;
  }

  /** A visit's row adds only a missing address, which its reminder needs. */
  addAddress(entry: DirectoryEntry, email: string | null): void {
    if (gainsAddress(entry, email)) this.extend(entry, { ...entry.person, email });
  }

  /** Stores the changes since the last call, and gives new customers their ids. */
  async save(tx: BookingTransaction): Promise<void> {
    const added: DirectoryEntry[] = [];
    for (const entry of this.#unsaved) {
      if (entry.id === undefined) added.push(entry);
      else {
        await writeCustomer(tx, entry.id, columnsOf(entry.person));
        if (entry.person.isBlocked) await revokeDevices(tx, [entry.id]);
        await storeOptOuts(tx, entry);
      }
    }
    this.#unsaved.clear();
    if (added.length === 0) return;

    const ids = await newGuestIds(tx, added.length);
    for (const [index, entry] of added.entries()) entry.id = ids[index];
    const rows = added.map(({ id, person }) => ({ id: must(id, 'an id'), ...columnsOf(person) }));
    await insertCustomers(tx, rows);
    for (const entry of added) await storeOptOuts(tx, entry);
  }

  /** From here on, a namesake with another number is not taken for this customer. */
  #numbered(entry: DirectoryEntry, { number }: Person): DirectoryEntry {
    if (entry.person.number === '' && number !== '') this.#index.update(entry, { ...entry.person, number });
    return entry;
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

function soleCandidateOf(
  candidates: ReadonlySet<DirectoryEntry>,
  standIn: DirectoryEntry | undefined,
): DirectoryEntry | undefined {
  const count = candidates.size - Number(standIn !== undefined);
  return count === 1 ? [...candidates].find((each) => each !== standIn) : undefined;
}

/** An older file must not give access back to an address that a merge has dropped. */
function gainsAddress(entry: DirectoryEntry, email: string | null): boolean {
  const wasDropped = entry.aliases?.some(({ person }) => person.email === email);
  return takesAddress(entry) && !wasDropped;
}

function notesWith(notes: string, additions: readonly string[]): string {
  if (notes.length >= limits.notesLengthMax) return notes;

  const news = additions.filter((text) => !notes.includes(text));
  return news.length > 0 ? asNotes([notes, ...news]) : notes;
}

async function storeOptOuts(tx: BookingTransaction, { id, person }: DirectoryEntry): Promise<void> {
  if (person.refusesRatingMails) await addOptOut(tx, 'rating_opt_outs', must(id, 'an id'));
  if (person.refusesTexts) await addOptOut(tx, 'text_opt_outs', must(id, 'an id'));
}

const personOf = (row: CustomerRow, optOuts: OptOuts): Person => ({
  ...optOuts,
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
