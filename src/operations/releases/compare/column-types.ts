interface ColumnType {
  /** The types of one family differ only in how much they hold. */
  readonly family: string;
  readonly capacity: number;
}

/** PostgreSQL has one name for each type, but SQLite keeps the name that was written. */
const synonyms = new Map([
  ['int2', 'smallint'],
  ['int', 'integer'],
  ['int4', 'integer'],
  ['serial', 'integer'],
  ['int8', 'bigint'],
  ['bigserial', 'bigint'],
  ['varchar', 'text'],
  ['character varying', 'text'],
  ['decimal', 'numeric'],
  ['float', 'double precision'],
  ['float8', 'double precision'],
  ['double', 'double precision'],
  ['float4', 'real'],
  ['char', 'character'],
  ['time', 'time without time zone'],
  ['timestamp', 'timestamp without time zone'],
  ['bool', 'boolean'],
  ['timestamptz', 'timestamp with time zone'],
]);
const integers = ['smallint', 'integer', 'bigint'];
const modifiers = / ?\((\d+)(?:, ?(\d+))?\)/;
const defaultTimePrecision = 6;

/** Whether every old value fits the new type, and is read as the same JavaScript value. */
export function isWidenedType(from: string, to: string): boolean {
  if (from.endsWith('[]') && to.endsWith('[]')) return isWidenedType(from.slice(0, -2), to.slice(0, -2));

  const old = parseType(from);
  const current = parseType(to);
  return old.family === current.family && old.capacity <= current.capacity;
}

function parseType(type: string): ColumnType {
  const [, size, scale = '0'] = modifiers.exec(type) ?? [];
  const written = type.replace(modifiers, '');
  const name = synonyms.get(written) ?? written;

  if (integers.includes(name)) return { family: 'integer', capacity: integers.indexOf(name) };
  if (name === 'text' || name === 'bit varying')
    return { family: name, capacity: Number(size ?? Infinity) };
  if (name.startsWith('time')) return { family: name, capacity: Number(size ?? defaultTimePrecision) };
  // The scale must stay, because it decides how values are rounded and printed.
  if (name === 'numeric' && size !== undefined)
    return { family: `numeric ${scale}`, capacity: Number(size) };
  return { family: `${name} ${size}`, capacity: 0 };
}
