// A dump refers to things that only its own server has. These rules say what becomes of such statements.

import { quoteIdentifier } from '../../../../storage/database/engines/index.ts';

export interface StatementFailure {
  readonly code: string;
  readonly text: string;
}

const codes = {
  missingSchema: '3F000',
  missingTable: '42P01',
  missingObject: '42704',
  missingFunction: '42883',
  duplicateSchema: '42P06',
  duplicateObject: '42710',
} as const;
const missingCodes: readonly string[] = [
  codes.missingSchema,
  codes.missingTable,
  codes.missingObject,
  codes.missingFunction,
];

const ownership =
  /^(alter (?!table .*,).* owner to \S+$|revoke |alter default privileges |set session authorization )/;
const serverSetting =
  /^(set (\w+_timeout|default_tablespace)\b|comment on (database|role) |security label )/;
const roleDefinition = /^(create|alter|drop) (role|group|user(?! mapping)) /;
const dispensable = /^(comment|grant|(create|alter) publication) /;
const removal = /^(drop |alter table .* drop (constraint|default)\b)/;
/** What the tables can be used without. */
const additions = [
  /^create (or replace )?(policy|trigger|event trigger|index|(materialized )?view|function) /,
  /^alter table .* foreign key\b/,
  /^(select|insert) /,
];

/** Whether a statement is left out without a word. */
export const isIrrelevant = (outline: string, isPrivateServer: boolean): boolean =>
  ownership.test(outline) ||
  serverSetting.test(outline) ||
  (!isPrivateServer && outline.startsWith('grant '));

/** Why a statement that may matter is not even tried. */
export function reasonToLeaveOut(outline: string, isPrivateServer: boolean): string | undefined {
  if (outline.startsWith('alter database ')) return 'the simulated database has another name';
  if (!isPrivateServer && roleDefinition.test(outline)) return 'roles are created only on a private server';
  return undefined;
}

/** Whether the database is as the statement wants it, or differs in nothing that a program uses. */
export function isHarmlessFailure(outline: string, { code }: StatementFailure): boolean {
  if (code === codes.duplicateSchema) return /^create schema \S+$/.test(outline);
  if (roleDefinition.test(outline) && code === codes.duplicateObject) return true;
  if (outline.startsWith('set ')) return code === codes.missingObject;
  if (removal.test(outline)) return missingCodes.includes(code);
  return dispensable.test(outline);
}

/** Supabase leaves these out of its dumps, although defaults and policies call them. */
const supabaseAuthSql = `CREATE SCHEMA auth;
  GRANT USAGE ON SCHEMA auth TO PUBLIC;
  CREATE FUNCTION auth.jwt() RETURNS jsonb STABLE LANGUAGE sql
    AS $$ SELECT nullif(current_setting('request.jwt.claims', true), '')::jsonb $$;
  CREATE FUNCTION auth.uid() RETURNS uuid STABLE LANGUAGE sql AS $$ SELECT (auth.jwt() ->> 'sub')::uuid $$;
  CREATE FUNCTION auth.role() RETURNS text STABLE LANGUAGE sql AS $$ SELECT auth.jwt() ->> 'role' $$;
  CREATE FUNCTION auth.email() RETURNS text STABLE LANGUAGE sql AS $$ SELECT auth.jwt() ->> 'email' $$`;

/** The server names what is missing only in its message. */
function missingObjectOf({ text }: StatementFailure): { kind?: string | undefined; name: string } {
  const [, kind, name = ''] = /^([a-z ]+?) "?([^" (]+)(?:"|\(.*\)) does not exist/.exec(text) ?? [];
  return { kind, name };
}

/** Returns SQL after which a failed statement is worth another try. */
export function prerequisiteOf(
  outline: string,
  failure: StatementFailure,
  isPrivateServer: boolean,
): string | undefined {
  if (removal.test(outline)) return undefined;

  const { kind, name } = missingObjectOf(failure);
  if (kind === 'role' && isPrivateServer) return `CREATE ROLE ${quoteIdentifier(name)}`;
  if (kind === 'schema')
    return name === 'auth' ? supabaseAuthSql : `CREATE SCHEMA ${quoteIdentifier(name)}`;

  // `pg_dump --schema` leaves out extensions. Those that bring a type, such as citext, are named after it.
  const [schema, type] = name.split('.').map(quoteIdentifier);
  return kind === 'type' && type !== undefined ? `CREATE EXTENSION ${type} SCHEMA ${schema}` : undefined;
}

/** Whether a statement failed for want of something outside the file, and the run can go on without it. */
export function canBeLeftOut(
  outline: string,
  failure: StatementFailure,
  ownSchemas: ReadonlySet<string>,
): boolean {
  if (outline.startsWith('create extension ')) return true;
  if (!additions.some((addition) => addition.test(outline))) return false;

  const { kind, name } = missingObjectOf(failure);
  const [schema = '', member] = name.toLowerCase().split('.');
  const isInOtherSchema = member !== undefined && !ownSchemas.has(schema);
  return kind === 'role' || kind === 'operator class' || isInOtherSchema;
}
