import { ImportError } from '../../../contracts/files/problems.ts';
import { Email, Language, lineOfText, Phone, RequiredName } from '../../../contracts/schemas.ts';
import { readFlag, readLine, readNotes } from './cells.ts';
import type { Columns } from './columns.ts';
import type { TableRow } from './table.ts';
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
  readonly isProvisional: boolean;
}

export interface PersonRow {
  readonly row: number;
  readonly person: Person;
}

const CustomerNumber = lineOfText(64);

export function readPersonRow(row: TableRow, columns: Columns): PersonRow {
  columns.requireAligned(row);
  const person = readPerson(row, columns, columns.texts(row, 'notes'));
  if (person === undefined) throw new ImportError('no_name');
  return { row: row.row, person };
}

/** Returns undefined if the row says nothing about a person. Further addresses and numbers become notes. */
export function readPerson(
  row: TableRow,
  columns: Columns,
  notes: readonly string[] = [],
): Person | undefined {
  const name = nameOf(row, columns);
  const number = columns.text(row, 'customer_number');
  const [email, ...otherEmails] = valuesIn(columns.texts(row, 'email'));
  const [phone = '', ...otherPhones] = valuesIn(columns.texts(row, 'phone'));
  if (name === '') {
    if (email || phone || number) throw new ImportError('no_name');
    return undefined;
  }

  const isScientificNotation = /^\d([.,]\d+)?e\+\d+$/i.test(phone);
  if (isScientificNotation) throw new ImportError('rounded_phone', { text: phone });

  return {
    name: readLine(name, RequiredName),
    email: email === undefined ? null : readEmail(email),
    phone: readLine(phone, Phone),
    number: readLine(number, CustomerNumber),
    notes: readNotes([...notes, ...otherEmails, ...otherPhones]),
    language: readLanguage(columns.text(row, 'language')),
    isBlocked: readFlag(columns.text(row, 'blocked')),
    isProvisional: readFlag(columns.text(row, 'email_unconfirmed')),
  };
}

/** Google Contacts puts several values into one cell. */
const valuesIn = (cells: readonly string[]): string[] => [
  ...new Set(cells.flatMap((cell) => cell.split(' ::: '))),
];

/** Beside a column for only one part of a name, "Name" is the other part, as in "Vorname, Name". */
function nameOf(row: TableRow, columns: Columns): string {
  const name = columns.text(row, 'name');
  const first = columns.text(row, 'first_name');
  const last = columns.text(row, 'last_name');

  const hasBothParts = columns.has('first_name') && columns.has('last_name');
  const isWhole = hasBothParts || name.startsWith(`${first} `) || name.endsWith(` ${last}`);
  if (name !== '' && isWhole) return name;
  return [first, columns.text(row, 'middle_name'), name, last].filter(Boolean).join(' ');
}

function readLanguage(text: string): string | null {
  if (text === '') return null;

  const [withoutRegion = ''] = text.toLowerCase().split(/[-_]/);
  const language = languageOfName(withoutRegion) ?? Language.safeParse(withoutRegion).data;
  if (language === undefined) throw new ImportError('bad_language', { text });
  return language;
}

function readEmail(text: string): string {
  const { data } = Email.safeParse(text);
  if (data === undefined) throw new ImportError('bad_email', { text });
  return data;
}
