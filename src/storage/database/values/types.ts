import { mapSqlSegments } from '../sql-text.ts';

/**
 * The type placeholders of migrations. On SQLite each portable type has its own type name, which selects its
 * decoder and gives it the right affinity. Columns with ordinary type names are therefore not converted.
 */
export const columnTypePlaceholders = {
  id: {
    sqlite: 'INTEGER PRIMARY KEY AUTOINCREMENT',
    postgresql: 'BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY',
  },
  timestamp: { sqlite: 'holdfast_timestamp_text', postgresql: 'TIMESTAMPTZ(3)' },
  date: { sqlite: 'holdfast_date_text', postgresql: 'DATE' },
  boolean: { sqlite: 'holdfast_boolean_int', postgresql: 'BOOLEAN' },
  json: { sqlite: 'holdfast_json_text', postgresql: 'holdfast_json' },
  bytes: { sqlite: 'holdfast_bytes_blob', postgresql: 'BYTEA' },
  now: {
    sqlite: "(strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))",
    postgresql: "date_trunc('milliseconds', now())",
  },
} as const;

const placeholder = new RegExp(`\\{(${Object.keys(columnTypePlaceholders).join('|')})\\}`, 'g');

const currentTime = /(?:current_timestamp\b(?:\(\d\))?|now\s*\(\s*\)|datetime\s*\(\s*'now'\s*\))/.source;
const parenthesized = String.raw`\((?:[^()]|\([^()]*\))*\)`;

/** Captures the definition of a `{timestamp}` column up to its default, if that is the current time. */
const currentTimeDefault = new RegExp(
  String.raw`(\{timestamp\}(?:[^,()]|${parenthesized})*?\bdefault\b\s*)` +
    String.raw`(?:${currentTime}|\(\s*${currentTime}\s*\))`,
  'gi',
);

/** SQLite has no `now()`, and writes `CURRENT_TIMESTAMP` in a format that a `{timestamp}` refuses. */
function withNowAsDefault(sql: string): string {
  if (!sql.includes('{timestamp}')) return sql;

  const code = mapSqlSegments(sql, String, (text) => (text === "'now'" ? text : ' '.repeat(text.length)));
  let result = '';
  let start = 0;
  for (const { 0: whole, 1: beforeDefault = '', index } of code.matchAll(currentTimeDefault)) {
    result += `${sql.slice(start, index + beforeDefault.length).replace(/(?<=\w)$/, ' ')}{now}`;
    start = index + whole.length;
  }
  return result + sql.slice(start);
}

/** Replaces the placeholders in the code of a statement. Strings keep their text. */
export function expandTypePlaceholders(sql: string, system: 'sqlite' | 'postgresql'): string {
  const inCode = (code: string): string =>
    code.replaceAll(
      placeholder,
      (_, name: keyof typeof columnTypePlaceholders) => columnTypePlaceholders[name][system],
    );
  // The body of a DO block or a function is quoted, but it is code.
  const hasBody = /^\s*(do|create\s+(or\s+replace\s+)?(function|procedure))\b/i.test(sql);
  return mapSqlSegments(withNowAsDefault(sql), inCode, (text) =>
    hasBody && text.startsWith('$') ? `$${mapSqlSegments(text.slice(1, -1), inCode)}$` : text,
  );
}

export const isTimestampText = (value: unknown): value is string =>
  typeof value === 'string' && /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(value);

/** Converts what SQLite has stored, by the declared type of the column. A decoder never receives NULL. */
export const sqliteDecoders: ReadonlyMap<string, (stored: unknown) => unknown> = new Map([
  [columnTypePlaceholders.timestamp.sqlite, decodeTimestamp],
  [columnTypePlaceholders.boolean.sqlite, (stored: unknown) => stored !== 0],
  [columnTypePlaceholders.json.sqlite, (stored: unknown) => JSON.parse(String(stored))],
  [columnTypePlaceholders.bytes.sqlite, (stored: unknown) => Buffer.from(stored as Uint8Array)],
]);

/** Like `sqliteDecoders`, but a value of another kind stays as it is, as in `coalesce(at, 'never')`. */
export const sqliteDecodersOfAnyValue: typeof sqliteDecoders = new Map([
  [
    columnTypePlaceholders.timestamp.sqlite,
    (value: unknown) => (/^\d{4}-\d\d/.test(String(value)) ? decodeTimestamp(value) : value),
  ],
  [
    columnTypePlaceholders.boolean.sqlite,
    (value: unknown) => (value === 0 || value === 1 ? value === 1 : value),
  ],
  [columnTypePlaceholders.json.sqlite, parseIfJson],
  [
    columnTypePlaceholders.bytes.sqlite,
    (value: unknown) => (typeof value === 'number' ? value : Buffer.from(value as Uint8Array)),
  ],
]);

function parseIfJson(value: unknown): unknown {
  try {
    return JSON.parse(String(value));
  } catch {
    return value;
  }
}

/** SQLite's own functions write UTC without a zone, which `Date` would take for local time. */
function decodeTimestamp(stored: unknown): unknown {
  return new Date(String(stored).replace(/^(\S+) ([\d:.]+)$/, '$1T$2Z'));
}
