import { quoteIdentifier } from '../../../storage/database/engines/index.ts';

type PostgresError = Error & Partial<Record<'position' | 'code' | 'schema' | 'table', string>>;

interface StandIn {
  readonly preparation?: string;
  /** The statement to try next. */
  readonly sql: string;
}

const integrityViolationClass = '23';
const missingObject = /^(role|schema|type|relation|function) "?(.+?)"? does not exist$/;
/** Matches a type with its modifiers, or a call with simple arguments. */
const nameWithArguments = /^[\w".]+(\s*\([^()]*\))?/;
const foreignKey = new RegExp(
  [
    /(?:\bforeign\s+key\s*\([^()]*\)\s*)?\breferences\s+([\w".]+)(?:\s*\([^()]*\))?/.source,
    /(?:\s+on\s+(?:delete|update)\s+(?:set\s+|no\s+)?\w+)*/.source,
  ].join(''),
  'gi',
);

/**
 * Makes up for something that a real server has and no migration creates, such as a role, a type of PostGIS
 * or a table of another owner. Without it, the whole table would be left out of the comparison.
 */
export function standInFor(
  { message, position, code, schema, table }: PostgresError,
  sql: string,
  isPending: boolean,
): StandIn | undefined {
  // A DO block has inserted rows, and the statements that would have corrected them were not run.
  if (code?.startsWith(integrityViolationClass) && schema !== undefined && table !== undefined)
    return { preparation: `TRUNCATE ${quoteIdentifier(schema)}.${quoteIdentifier(table)} CASCADE`, sql };

  const [, kind, name = ''] = missingObject.exec(message) ?? [];
  if (kind === 'role' || kind === 'schema')
    return { preparation: `CREATE ${kind} ${quoteIdentifier(name)}`, sql };

  const head = [...sql].slice(0, Number(position) - 1).join('');
  const written = position === undefined ? undefined : nameWithArguments.exec(sql.slice(head.length))?.[0];
  const replacedBy = (text: string): string =>
    head + text + sql.slice(head.length + (written?.length ?? 0));

  if (kind === 'type' && written !== undefined) {
    const domain = `public.${quoteIdentifier(written.replaceAll(/["\s]/g, '').toLowerCase())}`;
    return { preparation: `CREATE DOMAIN ${domain} AS text`, sql: replacedBy(domain) };
  }

  // The others lose a part of the statement, which would hide a new change.
  if (isPending) return undefined;
  if (kind === 'function' && written !== undefined) return { sql: replacedBy('NULL') };
  if (kind !== 'relation') return undefined;

  const unlinked = sql.replaceAll(foreignKey, (clause, target: string) =>
    target.replaceAll('"', '').toLowerCase() === name.toLowerCase() ? 'CHECK (true)' : clause,
  );
  return unlinked === sql ? undefined : { sql: unlinked };
}
