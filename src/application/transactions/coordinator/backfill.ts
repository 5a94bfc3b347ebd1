import type { ServiceContext } from '../../service/index.ts';
import { awaitedSignalOf, type TransactionRecord, transactionStates } from '../core/record.ts';
import type { TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { mayHaveStaleSignalSql } from '../schema.ts';
import { groupOf } from './groups.ts';
import type { TransactionLog } from './log.ts';

/** The sagas of one name and state that have no group. The state `stale` stands for all stale signals. */
interface Range {
  readonly name: string;
  readonly state: string;
}

interface Row {
  readonly created: number;
  readonly id: string;
  readonly data: string;
}

/**
 * Fills in the columns by which sagas are listed, where 0.12.0 has written the row, or a release whose
 * definition had no group. It keeps looking, because such a release may run beside this one.
 */
export class SagaListBackfill {
  readonly #log: TransactionLog;
  readonly #definitions: ReadonlyMap<string, TransactionDefinition>;
  readonly #context: ServiceContext;
  /** Where each range continues, so that inputs which give no group do not hide the sagas behind them. */
  readonly #positions = new Map<string, readonly [created: number, id: string]>();
  #hasWarned = false;

  constructor(
    context: ServiceContext,
    log: TransactionLog,
    definitions: ReadonlyMap<string, TransactionDefinition>,
  ) {
    this.#context = context;
    this.#log = log;
    this.#definitions = definitions;
  }

  /** Handles one batch of each range. Returns whether another call should follow soon. */
  async advance(): Promise<boolean> {
    let hasMore = false;
    for (const { name: table } of this.#log.tables) {
      for (const range of await this.#rangesWithWork(table)) {
        const advancing =
          range.state === 'stale' ? this.#refreshSignals(table) : this.#addGroups(table, range);
        if (await advancing) hasMore = true;
      }
    }
    return hasMore;
  }

  /** This is the only statement of an idle instance. */
  #rangesWithWork(table: string): Promise<Range[]> {
    const grouped = this.#definitions.values().filter(({ group }) => group !== undefined);
    const names = ['', ...grouped.map(({ name }) => name)];
    const rowsOf = (values: readonly string[]): string => values.map(() => '(CAST(? AS TEXT))').join();

    return this.#log.query(
      `WITH names (n) AS (VALUES ${rowsOf(names)}), states (s) AS (VALUES ${rowsOf(transactionStates)})
      SELECT n AS name, s AS state FROM names, states WHERE (SELECT id FROM ${table}
        WHERE name = n AND state = s AND grp = '' ORDER BY created, id LIMIT 1) IS NOT NULL
      UNION ALL SELECT '', 'stale' FROM (SELECT id ${staleRowsSql(table)} 1) AS first`,
      [...names, ...transactionStates],
    );
  }

  async #refreshSignals(table: string): Promise<boolean> {
    const rows = await this.#log.query<Row>(
      `SELECT data ${staleRowsSql(table)} ${limits.batchLengthMax}`,
      [],
    );
    await this.#store(table, await this.#columnsOf(rows));
    return rows.length === limits.batchLengthMax;
  }

  async #addGroups(table: string, { name, state }: Range): Promise<boolean> {
    const range = `${table} ${name} ${state}`;
    const rows = await this.#log.query<Row>(
      `SELECT created, id, data FROM ${table} WHERE name = ? AND state = ? AND grp = ''
        AND (created, id) > (?, ?) ORDER BY created, id LIMIT ${limits.batchLengthMax}`,
      [name, state, ...(this.#positions.get(range) ?? [-1, ''])],
    );

    const changes = (await this.#columnsOf(rows)).filter(({ group }) => name === '' || group !== '');
    await this.#store(table, changes);

    const last = rows[limits.batchLengthMax - 1];
    if (last === undefined) this.#positions.delete(range);
    else this.#positions.set(range, [last.created, last.id]);
    return last !== undefined && changes.length > 0;
  }

  #columnsOf(rows: readonly Row[]): Promise<ListColumns[]> {
    const records = rows.map(({ data }): TransactionRecord => JSON.parse(data));
    return Promise.all(records.map(async (record) => ({ record, group: await this.#groupOf(record) })));
  }

  /** The version stays, so the saga's owner is not disturbed. If it has moved on, the signal is stale. */
  async #store(table: string, changes: readonly ListColumns[]): Promise<void> {
    if (changes.length === 0) return;

    await this.#log.query(
      `WITH new (i, n, g, s, v) AS (VALUES ${changes.map(() => '(?,?,?,?,CAST(? AS BIGINT))').join()})
        UPDATE ${table} SET name = n, grp = coalesce(nullif(grp, ''), g), signal = s, listed = v
        FROM new WHERE id = i`,
      changes.flatMap(({ record, group }) => [
        record.id,
        record.name,
        group,
        awaitedSignalOf(record) ?? null,
        record.version,
      ]),
    );
  }

  async #groupOf(record: TransactionRecord): Promise<string> {
    const definition = this.#definitions.get(record.name);
    try {
      return definition === undefined ? '' : await groupOf(definition, record);
    } catch (error) {
      if (!this.#hasWarned)
        this.#context.log.warn({ status: 'saga has no group', transaction: record.id, error });
      this.#hasWarned = true;
      return '';
    }
  }
}

interface ListColumns {
  readonly record: TransactionRecord;
  readonly group: string;
}

/** It ends with LIMIT. The order is that of the index, so that the query planner uses it. */
const staleRowsSql = (table: string): string =>
  `FROM ${table} WHERE ${mayHaveStaleSignalSql} ORDER BY name, grp, created, id LIMIT`;
