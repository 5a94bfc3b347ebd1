import { quoteIdentifier } from '../../sql-text.ts';
import type { TimeFormat } from './formats.ts';
import type { TimeMistake } from './mistakes.ts';
import { computedNumber, isGiven, type Operand } from './operands.ts';

const contentsByFormat: Readonly<Record<TimeFormat, string>> = {
  iso: 'ISO times',
  sqlite: "times in SQLite's own format",
  midnight: 'times',
  prefix: 'times',
  other: 'times',
  date: 'plain dates',
  day: 'plain dates',
  number: 'numbers',
};

const plainDay = "a day such as '2030-01-31'";
const onBoth = 'which works on both databases';

/** Says what is wrong, and what to write instead. It never quotes a parameter. */
export function describeTimeMistake(mistake: TimeMistake): string {
  const { subject } = mistake;
  if (mistake.kind === 'comparison') {
    const problem = `${titleOf(subject)}, which SQLite compares wrongly with ${nameOf(mistake.other)}.`;
    return `${problem} ${comparisonRemedyOf(subject, mistake.other)}`;
  }

  const remedy = mistake.kind === 'cast' ? castRemedyOf(subject) : arithmeticRemedyOf(subject);
  return `${titleOf(subject)}, of which SQLite would take only the year as a number. ${remedy}`;
}

function castRemedyOf(time: Operand): string {
  if (isGiven(time)) return `Leave out the CAST, ${onBoth}.`;

  const value = sqlOf(time);
  return `For its day, write date(${value}), ${onBoth}. On SQLite alone, unixepoch(${value}) is its number.`;
}

function arithmeticRemedyOf(time: Operand): string {
  const value = sqlOf(time);
  const isDay = time.format === 'date';
  const given = isDay ? plainDay : 'a Date';
  const asNumber = isDay ? `julianday(${value}) for days` : `unixepoch(${value}) for seconds`;
  const moved = isDay ? `date(${value}, '+1 day')` : `strftime('%Y-%m-%dT%H:%M:%fZ', ${value}, '+1 day')`;

  return (
    `Compute in JavaScript and pass ${given}, as in ${columnOf(time)} < ?, ${onBoth}. ` +
    `On SQLite alone, write ${asNumber}, or ${moved}.`
  );
}

function comparisonRemedyOf(subject: Operand, other: Operand): string {
  if (subject.format === 'date')
    return `Compare it with ${plainDay}, as in ${sqlOf(subject)} >= ?, ${onBoth}.`;

  if (other.format === 'day' && subject.format !== 'number')
    return `For the whole day, write date(${sqlOf(subject)}) = ?, ${onBoth}. For its midnight, pass a Date.`;

  const isNumberColumn = subject.format === 'number' && subject.origin === 'column';
  if (isNumberColumn && isGiven(other)) return `Pass a number, as in ${sqlOf(subject)} < ?, ${onBoth}.`;

  const timestamp = [subject, other].find(({ format, origin }) => format === 'iso' && origin === 'column');
  const portable =
    timestamp === undefined
      ? `Compare a {timestamp} column itself with a Date parameter, ${onBoth}.`
      : `Compare it with a Date parameter, as in ${sqlOf(timestamp)} < ?, ${onBoth}.`;

  if (subject.format === 'number' || other.format === 'number') {
    const time = subject.format === 'number' ? other : subject;
    return `${portable} On SQLite alone, write unixepoch(${sqlOf(time)}) to compare whole seconds.`;
  }
  return `${portable} On SQLite alone, write ${inSqliteFormat(subject)} < ${inSqliteFormat(other)}.`;
}

function titleOf({ origin, name, format = 'other' }: Operand): string {
  if (origin === 'column') return `${name} holds ${contentsByFormat[format]}`;
  if (origin === 'computed') return `The statement computes ${contentsByFormat[format]} with ${name}`;
  return `The statement has a time in ${name}`;
}

function nameOf(operand: Operand): string {
  const { origin, name, format = 'other', isDate } = operand;
  if (operand === computedNumber) return 'a computed number';
  if (origin === 'column') return `the ${contentsByFormat[format]} of ${name}`;
  if (origin !== 'parameter') return name;

  if (isDate) return `the Date in ${name}`;
  return format === 'number' ? `the number in ${name}` : `the text of a time in ${name}`;
}

const inSqliteFormat = (operand: Operand): string =>
  operand.origin === 'computed' && operand.format === 'sqlite'
    ? sqlOf(operand)
    : `datetime(${sqlOf(operand)})`;

const columnOf = (operand: Operand): string => (operand.column === undefined ? 'column' : sqlOf(operand));

/** Returns the operand as a statement would write it. */
function sqlOf({ origin, name, column }: Operand): string {
  if (column === undefined) return origin === 'computed' ? name.replace('()', '(…)') : '?';
  return /^[a-z_][a-z\d_]*$/.test(column.name) ? column.name : quoteIdentifier(column.name);
}
