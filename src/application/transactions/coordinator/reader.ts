import { checkOptions, HoldfastError, type KnownOptions } from '../../../foundation/std/index.ts';
import {
  type AnyTables,
  bookkeeping,
  type Database,
  type GroupScope,
  type Page,
  type PageOptions,
  type Transaction,
} from '../../../storage/database/index.ts';
import {
  groupOfScope,
  groupScopeOptions,
  type ListOrder,
  mergedPageSql,
  PageRequest,
  type PageSql,
  pageOptions,
} from '../../background/index.ts';
import {
  awaitedSignalOf,
  type TransactionRecord,
  type TransactionState,
  transactionStates,
} from '../core/record.ts';
import { currentSagaStep } from '../core/saga.ts';
import type { TransactionDefinition } from '../define.ts';
import { transactionApiMisuseError } from '../errors.ts';
import { hasCurrentSignalSql, mayHaveStaleSignalSql } from '../schema.ts';
import { isTransactionId } from '../wire.ts';
import { storedGroupOf } from './groups.ts';
import { hashTransactionKey, type TransactionLog, transactionNotFoundError } from './log.ts';
import { currentInputOf, findStepDefinition, storedStepNameOf } from './plan.ts';
import { stepResultsOf } from './results.ts';
import { type TransactionDetails, transactionDetailsOf } from './status.ts';

/** A saga with its values. Steps have the names that they have in the code. */
export interface FoundSaga<Input = unknown, Results = Record<string, unknown>>
  extends Pick<TransactionDetails, 'id' | 'state' | 'cause' | 'createdMs' | 'updatedMs' | 'nextMs'> {
  readonly group: string | undefined;
  readonly input: Input;
  /** The results of the steps that are done. */
  readonly results: Partial<Results>;
  /** The step that it runs, compensates or waits at. It is undefined once the saga has ended. */
  readonly step: string | undefined;
  /** The signal that it waits for. */
  readonly waitingFor: string | undefined;
}

interface ReadOptions {
  /** An open transaction on the service's database. The read then sees what that has written. */
  readonly tx?: Transaction<AnyTables> | undefined;
}

/** Names a saga by the `key` with which it was started, or by its id. */
export type FindSagaOptions = ({ readonly key: string } | { readonly id: string }) &
  GroupScope &
  ReadOptions;

export interface ListSagasOptions<Signal = string> extends PageOptions, ReadOptions {
  readonly state?: TransactionState | undefined;
  /** Lists only the sagas that wait for this signal. */
  readonly waitingFor?: Signal | undefined;
}

const findOptions: KnownOptions<FindSagaOptions> = { key: true, id: true, tx: true, ...groupScopeOptions };
const listOptions: KnownOptions<ListSagasOptions> = {
  state: true,
  waitingFor: true,
  tx: true,
  ...pageOptions,
};

interface Row {
  readonly grp: string;
  readonly created: number;
  readonly id: string;
  readonly record: TransactionRecord;
}

const columns = 'grp, created, id, data';
const order: ListOrder<Row> = { grp: 'TEXT', created: 'BIGINT', id: 'TEXT' };

/** The application's reads of the sagas of one definition. */
export class SagaReader {
  readonly #database: Database<AnyTables>;
  readonly #log: TransactionLog;
  readonly #definition: TransactionDefinition;

  constructor(database: Database<AnyTables>, log: TransactionLog, definition: TransactionDefinition) {
    this.#database = database;
    this.#log = log;
    this.#definition = definition;
  }

  /** Returns a saga's record. Rejects with `not_found` if it is unknown, or of another group. */
  async get(id: string, scope: GroupScope): Promise<TransactionRecord> {
    const row = await this.#findInScope({ ...scope, id });
    if (row === undefined) throw transactionNotFoundError(id);
    return row.record;
  }

  async find(options: FindSagaOptions): Promise<FoundSaga | undefined> {
    checkOptions('find()', options, findOptions, 'internal');
    if (typeof options !== 'object' || 'key' in options === 'id' in options)
      throw transactionApiMisuseError('find() needs either { key } or { id }.');

    const row = await this.#findInScope(options);
    return row && this.#found(row);
  }

  async list(options: ListSagasOptions = {}): Promise<Page<FoundSaga>> {
    checkOptions('list()', options, listOptions, 'internal');
    const request = new PageRequest(this.#definition, order, options);
    const { name } = this.#definition;
    const signal =
      options.waitingFor === undefined ? undefined : this.#storedSignalName(options.waitingFor);
    const selects = this.#selectsOf(options.state, signal, request.group);

    const select = (sql: PageSql): Promise<Row[]> =>
      this.#select(mergedPageSql(selects, sql), { ...sql.values, name, signal }, options);
    // A row that 0.12.0 has written is only a candidate, so its record decides.
    const isWanted = ({ record }: Row): boolean =>
      record.name === name && (signal === undefined || awaitedSignalOf(record) === signal);

    const { items, cursor } =
      selects.length > 0 ? await request.read(select, isWanted) : { items: [], cursor: undefined };
    return { items: await Promise.all(items.map((row) => this.#found(row))), cursor };
  }

  /** Each SELECT reads one range of one index. */
  #selectsOf(
    state: TransactionState | undefined,
    signal: string | undefined,
    group: string | undefined,
  ): string[] {
    if (state !== undefined && !transactionStates.includes(state)) {
      const text = `A saga's state is one of ${transactionStates.join(', ')}, not "${state}".`;
      throw new HoldfastError('invalid_argument', text);
    }

    const states = state === undefined ? transactionStates : [state];
    const bySignal = [`signal = :signal AND ${hasCurrentSignalSql}`, mayHaveStaleSignalSql];
    const byState = states.map((each) => `state = '${each}'`);
    const ranges = signal === undefined ? byState : states.includes('waiting') ? bySignal : [];

    // A row without a name has no group either.
    const names = group === undefined ? [':name', "''"] : [':name'];
    return this.#log.tables.flatMap((table) =>
      names.flatMap((name) =>
        ranges.map((range) => `SELECT ${columns} FROM ${table.name} WHERE name = ${name} AND ${range}`),
      ),
    );
  }

  #storedSignalName(signal: string): string {
    const { name } = this.#definition;
    const stored = storedStepNameOf(this.#definition, signal);
    if (findStepDefinition(this.#definition, stored)?.kind === 'signal') return stored;
    throw new HoldfastError('invalid_argument', `The transaction ${name} waits for no signal ${signal}.`);
  }

  async #findInScope(options: FindSagaOptions): Promise<Row | undefined> {
    const { name } = this.#definition;
    const group = groupOfScope(this.#definition, options);
    if ('id' in options && !isTransactionId(options.id)) return undefined;

    // Only a saga without a parent has a key of its own.
    const tables = 'id' in options ? this.#log.tables : [this.#log.roots];
    const column = 'id' in options ? 'id' : 'key';
    const value = 'id' in options ? options.id : hashTransactionKey(name, options.key);
    const selects = tables.map((table) => `SELECT ${columns} FROM ${table.name} WHERE ${column} = :value`);

    const [row] = await this.#select(selects.join(' UNION ALL '), { value }, options);
    if (row?.record.name !== name) return undefined;
    return group === undefined || (await this.#groupOf(row)) === group ? row : undefined;
  }

  async #groupOf({ grp, record }: Row): Promise<string> {
    return grp || storedGroupOf(this.#definition, record);
  }

  async #select(
    text: string,
    values: Readonly<Record<string, unknown>>,
    { tx }: ReadOptions,
  ): Promise<Row[]> {
    const parameters: unknown[] = [];
    const positional = text.replace(/:(\w+)/g, (_, name: string) => {
      parameters.push(values[name]);
      return '?';
    });
    const executor = bookkeeping(tx ?? this.#database);
    const rows = await this.#log.roots.query<Omit<Row, 'record'> & { data: string }>(
      executor,
      positional,
      parameters,
    );

    // Another instance's decision may be visible before it is durable.
    if (tx === undefined && rows.length > 0) await this.#database.settled();
    return rows.map(({ data, ...position }) => ({ ...position, record: JSON.parse(data) }));
  }

  async #found(row: Row): Promise<FoundSaga> {
    const { record } = row;
    const definition = this.#definition;
    const { id, state, cause, createdMs, updatedMs, nextMs } = transactionDetailsOf(record);
    const nameInCode = (stored: string | undefined): string | undefined =>
      findStepDefinition(definition, stored)?.currentName ?? stored;

    const hasStep = record.kind === 'saga' && record.finishedMs === undefined;
    return {
      ...{ id, state, cause, createdMs, updatedMs, nextMs },
      group: (await this.#groupOf(row)) || undefined,
      input: await currentInputOf(definition, record),
      results: await stepResultsOf(definition, record),
      step: hasStep ? nameInCode(currentSagaStep(record)?.name) : undefined,
      waitingFor: nameInCode(awaitedSignalOf(record)),
    };
  }
}
