import type { SqlStatement, StatementResult, TransactionSession } from '../../engine.ts';
import { classifyStatement } from '../../operation.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import {
  type CatalogObject,
  listCatalogObjects,
  objectsMissingFrom,
  ownChangeTestOf,
} from './catalog-objects.ts';
import {
  announcesRemoval,
  type OwnershipRules,
  type OwnershipSnapshot,
  withDependents,
} from './ownership.ts';
import { existingTables, type Query, queryOn, recordTable, type ServiceRecord } from './survey.ts';

type Send = TransactionSession['query'];

export interface MigrationGuard {
  readonly service: string;
  readonly schema: string;
  /** The objects in a schema of the service's own need no record. */
  readonly isOwnSchema: boolean;
  readonly rules: OwnershipRules;
}

/**
 * Sends the statements of a migration, has their effects on shared schemas judged, and records what they
 * create there. Reading the catalog is costly, so only a statement that announces a removal is judged alone.
 */
export class GuardedMigration {
  readonly #guard: MigrationGuard;
  readonly #send: Send;
  readonly #query: Query;
  readonly #canUndo: boolean;
  readonly #records: string;
  /** The state before the statements that have not been judged yet. */
  #before: OwnershipSnapshot | undefined;
  #statements: string[] = [];
  #hasSavepoint = false;
  /** Set once a rollback to a savepoint may change the catalog. */
  #hasUndoableDefinition = false;
  #inFlight: Promise<unknown> = Promise.resolve();

  constructor(guard: MigrationGuard, send: Send, { canUndo }: { canUndo: boolean }) {
    this.#guard = guard;
    this.#send = send;
    this.#query = queryOn((statement) => send({ ...statement, bookkeeping: 'ordinary' }));
    this.#canUndo = canUndo;
    this.#records = `${quoteIdentifier(guard.schema)}.${recordTable}`;
  }

  query(statement: SqlStatement): Promise<StatementResult> {
    return this.#inTurn(() => this.#sendGuarded(statement));
  }

  /** Judges the remaining statements. The transaction must not commit if this rejects. */
  finish(): Promise<void> {
    return this.#inTurn(() => this.#settle());
  }

  /** A migration may send statements without awaiting each. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#inFlight.then(work);
    this.#inFlight = result.catch(() => {});
    return result;
  }

  async #sendGuarded(statement: SqlStatement): Promise<StatementResult> {
    const { sql, bookkeeping } = statement;
    const { name, kind } = classifyStatement(sql);
    if (bookkeeping !== undefined) return this.#send(statement);

    if (name === 'SAVEPOINT' || name === 'ROLLBACK' || name === 'RELEASE') {
      await this.#passSavepointCommand(name);
      return this.#send(statement);
    }

    const isJudgedAlone = kind === 'other' && announcesRemoval(sql);
    const isUndoableDefinition = kind === 'other' && this.#hasSavepoint;
    const followsRowsOnly = this.#statements.length === 0;
    if (isJudgedAlone || (isUndoableDefinition && followsRowsOnly)) await this.#settle();
    this.#hasUndoableDefinition ||= isUndoableDefinition;

    this.#before ??= await this.#snapshot();
    if (kind === 'other' && this.#before !== undefined) {
      this.#guard.rules.checkAdoptions(sql, this.#before);
      this.#statements.push(sql);
    }

    const result = await this.#send(statement);
    if (isJudgedAlone) await this.#settle();
    return result;
  }

  /**
   * Definitions are judged before a savepoint, so a rollback to one leaves none to judge. Statements on rows
   * wait, because a migration may set a savepoint for each row.
   */
  async #passSavepointCommand(name: 'SAVEPOINT' | 'ROLLBACK' | 'RELEASE'): Promise<void> {
    if (name === 'SAVEPOINT' && this.#statements.length > 0) await this.#settle();
    if (name === 'ROLLBACK' && this.#hasUndoableDefinition) this.#takeUnjudged();
    this.#hasSavepoint = true;
  }

  #takeUnjudged(): { before: OwnershipSnapshot | undefined; statements: string[] } {
    const before = this.#before;
    this.#before = undefined;
    return { before, statements: this.#statements.splice(0) };
  }

  async #settle(): Promise<void> {
    const { service, schema, rules } = this.#guard;
    const { before, statements } = this.#takeUnjudged();
    if (before === undefined) return;

    const labels = before.record.objects;
    const after = await this.#listObjects(labels);
    const mayHaveChanged = this.#canUndo ? await ownChangeTestOf(this.#query) : () => true;

    const inSchema = before.objects.filter((object) => object.schema === schema);
    const record = withDependents(before.record, inSchema);
    const others = before.others.map((other) => withDependents(other, inSchema));
    const owned = rules.judge({
      before: { ...before, record, others },
      after,
      statements,
      canUndo: this.#canUndo,
      mayHaveChanged,
    });

    const gained = owned.filter((label) => !labels.includes(label));
    const hasCreatedReserved =
      before.record.state === 'provisional' &&
      objectsMissingFrom(before.objects, after).some(({ label }) => labels.includes(label));
    const isUnchanged = gained.length === 0 && owned.length === labels.length && !hasCreatedReserved;
    if (isUnchanged || !(await this.#hasRecords())) return;

    await this.#query(
      `UPDATE ${this.#records} SET objects = $2, state = replace(state, 'provisional', 'complete')
        WHERE service = $1`,
      service,
      owned,
    );
    // Another service may still list a name whose object was dropped.
    await this.#query(
      `UPDATE ${this.#records} SET objects = ARRAY(SELECT unnest(objects) EXCEPT SELECT unnest($2::text[]))
        WHERE service <> $1 AND objects && $2`,
      service,
      gained,
    );
  }

  /** Returns undefined if a migration has dropped the whole schema, and the records with it. */
  async #snapshot(): Promise<OwnershipSnapshot | undefined> {
    const { service } = this.#guard;
    if (!(await this.#hasRecords())) return undefined;

    const records = await this.#query<ServiceRecord>(`SELECT * FROM ${this.#records}`);
    const record = records.find((each) => each.service === service);
    if (record === undefined) {
      throw new Error(
        `Another instance has meanwhile placed ${service} in another schema. Start it again.`,
      );
    }

    const objects = await this.#listObjects(record.objects);
    return { objects, record, others: records.filter((each) => each !== record) };
  }

  #listObjects(labels: readonly string[]): Promise<CatalogObject[]> {
    const { schema, isOwnSchema } = this.#guard;
    const filter = isOwnSchema ? { exceptSchema: schema } : { withoutParts: { schema, labels } };
    return listCatalogObjects(this.#query, filter);
  }

  async #hasRecords(): Promise<boolean> {
    return (await existingTables(this.#query, this.#guard.schema, [recordTable])).length > 0;
  }
}
