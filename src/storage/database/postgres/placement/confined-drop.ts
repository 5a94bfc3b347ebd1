/**
 * The default schema follows a service's own on its search path, so `DROP TABLE IF EXISTS sessions` would
 * find the table of another program. Such a statement runs with the service's schema alone on the path.
 */
import { describeError, must } from '../../../../foundation/std/index.ts';
import type { SqlStatement, StatementResult, TransactionSession } from '../../engine.ts';
import { DatabaseUnavailable } from '../../errors.ts';
import { classifyStatement } from '../../operation.ts';
import { quoteIdentifier, tokenizeSql } from '../../sql-text.ts';
import { listCatalogObjects, objectsMissingFrom } from './catalog-objects.ts';
import { queryOn } from './survey.ts';

type Send = TransactionSession['query'];

/**
 * `direct` statements name only what they drop. `tried` ones, such as a `DO` block, may also need the types
 * and tables of the default schema, so they are confined only if they turn out to remove something there.
 */
export function confinementOf({ sql, bookkeeping }: SqlStatement): 'direct' | 'tried' | undefined {
  if (bookkeeping !== undefined || !/\b(drop|rename)\b/i.test(sql)) return undefined;
  if (classifyStatement(sql).kind !== 'other') return undefined;

  const words = tokenizeSql(sql.toLowerCase());
  if (words[0] === 'drop' && !words.includes('(')) return 'direct';
  // Without IF EXISTS, a rename of a table that the service does not have can only be meant for another's.
  if (words[0] === 'alter' && !words.includes('drop') && !words.includes('exists')) return undefined;
  return words[0] === 'create' ? undefined : 'tried';
}

/** PostgreSQL's `dependent_objects_still_exist`, `insufficient_privilege` and `wrong_object_type`. */
const refusalsToDrop: readonly unknown[] = ['2BP01', '42501', '42809'];
/** PostgreSQL's `undefined_table`, `undefined_object` and `undefined_function`. */
const undefinedCodes: readonly unknown[] = ['42P01', '42704', '42883'];

const codeOf = (error: unknown): unknown =>
  error instanceof DatabaseUnavailable ? undefined : (error as { code?: unknown }).code;

/**
 * Sends a statement inside a transaction, so that it drops nothing outside `schema` without naming its
 * schema.
 */
export async function sendConfined(
  schema: string,
  statement: SqlStatement,
  send: Send,
): Promise<StatementResult> {
  const query = queryOn(send);
  const tried =
    confinementOf(statement) === 'tried' ? await tryUnconfined(schema, statement, send) : undefined;
  if (tried !== undefined) return tried;

  const [session] = await query<{ path: string; current: string | null }>(
    "SELECT current_setting('search_path') AS path, current_schema() AS current",
  );
  const { path, current } = must(session, 'a row');
  // The service has chosen another schema itself, with SET search_path.
  if (current !== schema) return send(statement);

  const setPath = "SELECT set_config('search_path', $1, true)";
  await query(setPath, quoteIdentifier(schema));
  const result = await send(statement).catch((error: unknown) => {
    throw explainConfinement(error, schema);
  });
  await query(setPath, path);
  return result;
}

/** Returns undefined, with the statement undone, if it reached outside the schema. */
async function tryUnconfined(
  schema: string,
  statement: SqlStatement,
  send: Send,
): Promise<StatementResult | undefined> {
  const query = queryOn(send);
  const outside = { exceptSchema: schema };

  const before = await listCatalogObjects(query, outside);
  await query('SAVEPOINT holdfast_drop');
  const result = await send(statement).catch((error: unknown) => {
    if (!refusalsToDrop.includes(codeOf(error))) throw error;
    return undefined;
  });

  const after = result && (await listCatalogObjects(query, outside));
  const stayedInside = after !== undefined && objectsMissingFrom(after, before).length === 0;
  if (!stayedInside) await query('ROLLBACK TO SAVEPOINT holdfast_drop');
  await query('RELEASE SAVEPOINT holdfast_drop');
  return stayedInside ? result : undefined;
}

export function explainConfinement(error: unknown, schema: string): unknown {
  if (!undefinedCodes.includes(codeOf(error))) return error;
  const advice = `DROP looks only in the schema ${schema}: to reach another, name it, as in public.users.`;
  return Object.assign(error as Error, { message: `${describeError(error)}. ${advice}` });
}
