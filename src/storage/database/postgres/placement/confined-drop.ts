/**
 * The default schema follows a service's own on its search path, so `DROP TABLE IF EXISTS sessions` would
 * find the table of another program. Such a statement runs with the service's schema alone on the path, and a
 * warning names what it has left.
 */
import { describeError, must } from '../../../../foundation/std/index.ts';
import type { SqlStatement, StatementResult, TransactionSession } from '../../engine.ts';
import { DatabaseUnavailable } from '../../errors.ts';
import { classifyStatement } from '../../operation.ts';
import { quoteIdentifier, tokenizeSql } from '../../sql-text.ts';
import type { WarnOnce } from '../../warnings.ts';
import {
  type CatalogObject,
  isRecordedIn,
  kindsOnTables,
  listCatalogObjects,
  objectsMissingFrom,
  withoutPartsOf,
} from './catalog-objects.ts';
import { type DropTarget, isResolvableKind, plainWordsOf, targetsOutside } from './drop-targets.ts';
import { type Query, queryOn, recordsIn, surveySchemas } from './survey.ts';

type Send = TransactionSession['query'];

export interface OwnSchema {
  readonly name: string;
  readonly service: string;
  readonly warn: WarnOnce;
}

/**
 * `direct` statements name only what they drop. `tried` ones, such as a `DO` block, may also need the types
 * and tables of the default schema, so they are confined only if they turn out to remove something there.
 */
export function confinementOf({ sql, bookkeeping }: SqlStatement): 'direct' | 'tried' | undefined {
  if (bookkeeping !== undefined || !/\b(drop|rename)\b/i.test(sql)) return undefined;
  if (classifyStatement(sql).kind !== 'other') return undefined;

  const words = tokenizeSql(sql.toLowerCase());
  if (words[0] === 'drop') {
    const [, kind = ''] = plainWordsOf(sql);
    if (kindsOnTables.includes(kind)) return undefined;
    return isResolvableKind(kind) && !words.includes('(') ? 'direct' : 'tried';
  }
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

type Trial =
  | { readonly type: 'kept'; readonly result: StatementResult }
  | { readonly type: 'undone'; readonly removed: readonly CatalogObject[] }
  | { readonly type: 'failed'; readonly error: unknown };

/** One statement that may drop, outside the service's schema, only what it qualifies or has created. */
export class ConfinedDrop {
  readonly #schema: OwnSchema;
  readonly #statement: SqlStatement;
  readonly #send: Send;
  readonly #query: Query;

  /** `send` has the service's whole search path. */
  constructor(schema: OwnSchema, statement: SqlStatement, send: Send) {
    this.#schema = schema;
    this.#statement = statement;
    this.#send = send;
    this.#query = queryOn(send);
  }

  async inTransaction(): Promise<StatementResult> {
    const [session] = await this.#query<{ path: string; current: string | null }>(
      "SELECT current_setting('search_path') AS path, current_schema() AS current",
    );
    const { path, current } = must(session, 'a row');
    // The service has chosen another schema itself, with SET search_path.
    if (current !== this.#schema.name) return this.#send(this.#statement);

    const targets = await targetsOutside(this.#query, this.#schema.name, this.#statement.sql);
    const isTried = confinementOf(this.#statement) === 'tried' || (await this.#hasCreatedAll(targets));
    const trial = isTried ? await this.#tryUnconfined() : undefined;
    if (trial?.type === 'kept') return trial.result;

    const setPath = "SELECT set_config('search_path', $1, true)";
    await this.#query(setPath, quoteIdentifier(this.#schema.name));
    const result = await this.#sendExplained(this.#send);
    await this.#query(setPath, path);

    this.#warnOf(trial?.type === 'undone' ? await this.#remainingOf(trial.removed) : targets);
    if (trial?.type === 'failed' && targets.length === 0) {
      this.#schema.warn(
        `${this.#advice()} On the whole search path it fails: ${describeError(trial.error)}`,
      );
    }
    return result;
  }

  /** For a statement that refuses a transaction, and so cannot be tried. */
  async outsideTransaction(sendConfined: Send): Promise<StatementResult> {
    const targets = await targetsOutside(this.#query, this.#schema.name, this.#statement.sql);
    const isDirect = confinementOf(this.#statement) === 'direct';
    if (isDirect && (await this.#hasCreatedAll(targets))) return this.#send(this.#statement);

    const result = await this.#sendExplained(sendConfined);
    this.#warnOf(targets);
    // Only a trial could show the names that a block computes.
    if (/^\s*do\b/i.test(this.#statement.sql) && targets.length === 0) this.#schema.warn(this.#advice());
    return result;
  }

  async #tryUnconfined(): Promise<Trial> {
    const before = await this.#objectsOutside();
    await this.#query('SAVEPOINT holdfast_drop');

    let trial: Trial;
    try {
      const result = await this.#send(this.#statement);
      const removed = withoutPartsOf(objectsMissingFrom(await this.#objectsOutside(), before));
      const guarded = removed.filter(({ kind }) => !kindsOnTables.includes(kind));
      trial = (await this.#areOwn(guarded)) ? { type: 'kept', result } : { type: 'undone', removed };
    } catch (error) {
      if (!refusalsToDrop.includes(codeOf(error))) throw error;
      trial = { type: 'failed', error };
    }

    if (trial.type !== 'kept') await this.#query('ROLLBACK TO SAVEPOINT holdfast_drop');
    await this.#query('RELEASE SAVEPOINT holdfast_drop');
    return trial;
  }

  #objectsOutside(): Promise<CatalogObject[]> {
    return listCatalogObjects(this.#query, { exceptSchema: this.#schema.name });
  }

  async #hasCreatedAll(targets: readonly DropTarget[]): Promise<boolean> {
    if (targets.length === 0) return false;

    const objects = await this.#objectsOutside();
    const matches = targets.map((target) => objects.filter((object) => isTarget(object, target)));
    return matches.every(({ length }) => length > 0) && this.#areOwn(matches.flat());
  }

  async #areOwn(objects: readonly CatalogObject[]): Promise<boolean> {
    if (objects.length === 0) return true;

    const { name, service } = this.#schema;
    const query = queryOn((statement) => this.#send({ ...statement, bookkeeping: 'ordinary' }));
    const schema = (await surveySchemas(query)).find((each) => each.name === name);
    const record = (await recordsIn(query, schema)).find((each) => each.service === service);
    return objects.every((object) => isRecordedIn(record?.objects ?? [], name, object));
  }

  /** The confined statement has still dropped the objects that it names with their schema. */
  async #remainingOf(removed: readonly CatalogObject[]): Promise<DropTarget[]> {
    const gone = objectsMissingFrom(await this.#objectsOutside(), removed);
    return removed
      .filter((object) => !gone.includes(object))
      .map((object) => ({ schema: object.schema, name: qualifiableNameOf(object) }));
  }

  async #sendExplained(send: Send): Promise<StatementResult> {
    try {
      return await send(this.#statement);
    } catch (error) {
      if (!undefinedCodes.includes(codeOf(error))) throw error;
      throw Object.assign(error as Error, { message: `${describeError(error)}. ${this.#advice()}` });
    }
  }

  #advice(): string {
    const { name } = this.#schema;
    return `DROP looks only in the schema ${name}: to reach another, name it, as in public.users.`;
  }

  #warnOf(targets: readonly DropTarget[]): void {
    for (const { schema, name } of targets) {
      const qualified = `${asWritten(schema)}.${asWritten(name)}`;
      this.#schema.warn(
        `A statement of ${this.#schema.service} has left ${qualified} as it is, because DROP looks only in ` +
          `the schema ${this.#schema.name}. To reach it, write ${qualified}.`,
      );
    }
  }
}

/** A column, a constraint and most other parts are reached through their table. */
const qualifiableNameOf = ({ kind, name, parent }: CatalogObject): string =>
  parent === null || ['index', 'table', 'sequence', 'statistics object'].includes(kind)
    ? name
    : parent.name;

const isTarget = (object: CatalogObject, { schema, name }: DropTarget): boolean =>
  object.schema === schema && qualifiableNameOf(object) === name;

const asWritten = (name: string): string => (/^[a-z_][a-z\d_]*$/.test(name) ? name : quoteIdentifier(name));
