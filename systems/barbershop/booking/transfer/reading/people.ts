import { domainToASCII } from 'node:url';
import { ImportError } from '../../../contracts/files/problems.ts';
import { Email, Language, Phone } from '../../../contracts/schemas.ts';
import { limits } from '../../limits.ts';
import type { TableRow } from '../formats/table.ts';
import { readFlag } from './cells.ts';
import type { Columns } from './columns.ts';
import { RowDetails } from './details.ts';
import { fieldOfHeading } from './headings.ts';
import { languageOfName } from './vocabulary.ts';

export interface Person {
  readonly name: string;
  readonly email: string | null;
  readonly phone: string;
  /** Their number in the system that the file is from, or empty. It tells namesakes apart. */
  readonly number: string;
  readonly notes: string;
  readonly language: string | null;
  readonly isBlocked: boolean;
  readonly refusesRatingMails: boolean;
  readonly refusesTexts: boolean;
  readonly isProvisional: boolean;
}

export interface PersonRow {
  readonly row: number;
  readonly person: Person;
  /** The details that went into the notes, because they could not be read. */
  readonly unread: readonly string[];
}

const numberLengthMax = 64;

export function readPersonRow(row: TableRow, columns: Columns): PersonRow {
  const details = new RowDetails(row, columns);
  const person = readPerson(nameOf(details), details, columns.texts(row, 'notes'));
  if (person.name === '') throw new ImportError('no_name');
  return { row: row.row, person, unread: details.unread };
}

/** Any other detail stands in for a missing name. Returns undefined if the row has no person. */
export function readVisitor(details: RowDetails): Person | undefined {
  const name =
    nameOf(details) || details.text('email') || details.text('phone') || details.text('customer_number');
  const person = readPerson(name, details, []);
  return person.name === '' ? undefined : person;
}

/** Further addresses and numbers become notes. */
function readPerson(name: string, details: RowDetails, notes: readonly string[]): Person {
  const readPhone = details.columns.isOwnExport ? readStoredPhone : readForeignPhone;
  const [email = null, ...otherEmails] = details.values('email', readEmail);
  const [phone = '', ...otherPhones] = details.values('phone', readPhone);

  const person = {
    name: details.line(name, limits.nameLengthMax),
    email,
    phone,
    number: details.line(details.text('customer_number'), numberLengthMax),
    language: details.values('language', readLanguage)[0] ?? null,
    isBlocked: details.values('blocked', readBlock).includes(true),
    refusesRatingMails: details.values('no_rating_mails', readFlag).includes(true),
    refusesTexts: details.values('no_texts', readFlag).includes(true),
    isProvisional: details.values('email_unconfirmed', readFlag).includes(true),
  };
  return { ...person, notes: details.notes([...notes, ...otherEmails, ...otherPhones, ...details.unread]) };
}

/** Beside a column for only one part of a name, "Name" is the other part, as in "Vorname, Name". */
function nameOf(details: RowDetails): string {
  const name = details.text('name');
  const first = details.text('first_name');
  const last = details.text('last_name');

  const hasBothParts = details.columns.has('first_name') && details.columns.has('last_name');
  const isWhole = hasBothParts || name.startsWith(`${first} `) || name.endsWith(` ${last}`);
  if (name !== '' && isWhole) return name;
  return [first, details.text('middle_name'), name, last].filter(Boolean).join(' ');
}

const readBlock = (text: string): boolean | undefined =>
  fieldOfHeading(text) === 'blocked' || readFlag(text);

function readLanguage(text: string): string | undefined {
  const [withoutRegion = ''] = text.toLowerCase().split(/[-_]/);
  return languageOfName(withoutRegion) ?? Language.safeParse(withoutRegion).data;
}

/** Phones put invisible marks of direction around what is copied from them, and vCards may have links. */
const bareContactOf = (text: string): string => text.replace(/\p{Cf}|^(tel|mailto):/giu, '');

/** A domain with accents is stored as mail servers spell it. */
const readEmail = (text: string): string | undefined =>
  Email.safeParse(bareContactOf(text).replace(/(?<=@)[\p{L}\p{M}\d.-]+$/u, domainToASCII)).data;

/** The shop's forms take any text for a phone, so its own export has to come back with that. */
function readStoredPhone(text: string): string | undefined {
  const isRoundedBySpreadsheet = /^\d([.,]\d+)?e\+\d+$/i.test(text);
  return isRoundedBySpreadsheet ? undefined : Phone.safeParse(text.replace(/[\t\r\n]+/g, ' ')).data;
}

/** A phone without one, such as "none", identifies nobody. */
export const hasDigit = (phone: string): boolean => /\p{Nd}/u.test(phone);

const readForeignPhone = (text: string): string | undefined =>
  hasDigit(text) ? readStoredPhone(bareContactOf(text)) : undefined;
