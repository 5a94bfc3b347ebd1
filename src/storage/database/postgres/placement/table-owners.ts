import type { SqlStatement, StatementResult, TransactionSession } from '../../engine.ts';
import { type NamedTable, tablesNamedIn } from '../../named-tables.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import type { PlacementOptions } from './place.ts';
import { existingTables, type Query, queryOn, recordTable } from './survey.ts';

type Send = TransactionSession['query'];

/**
 * Keeps the migrations of a service in a shared schema off the tables of the others. `IF NOT EXISTS` and
 * `IF EXISTS` would take over or drop such a table without an error.
 */
export class TableOwnershipGuard {
  readonly #schema: string;
  readonly #options: PlacementOptions;

  constructor(schema: string, options: PlacementOptions) {
    this.#schema = schema;
    this.#options = options;
  }

  /** Sends a statement of a migration, and records the tables that it creates. */
  async send(statement: SqlStatement, send: Send): Promise<StatementResult> {
    const query = queryOn((own) => send({ ...own, bookkeeping: 'ordinary' }));
    for (const table of tablesNamedIn(statement.sql)) await this.#claim(table, query);
    return send(statement);
  }

  async #claim({ name, action, isConditional }: NamedTable, query: Query): Promise<void> {
    const { service, namesSchema, warn } = this.#options;
    const records = `${quoteIdentifier(this.#schema)}.${recordTable}`;

    if ((await existingTables(query, this.#schema, [name])).length === 0) {
      if (action === 'drop') return;
      const update = `UPDATE ${records} SET tables = array_remove(tables, $2)
        || CASE WHEN service = $1 THEN ARRAY[$2::text] END WHERE service = $1 OR $2 = ANY (tables)`;
      await query(update, service, name);
      return;
    }

    const rows = await query<{ service: string }>(
      `SELECT service FROM ${records} WHERE $1 = ANY (tables)`,
      name,
    );
    const owners = rows.map((row) => row.service);
    if (!isConditional || owners.includes(service)) return;

    const table = `${this.#schema}.${name}`;
    if (owners.length > 0 && !namesSchema) {
      throw new Error(
        `The table ${table} belongs to ${owners.join(' and ')}. Choose another name, or if ${service} ` +
          `shares it on purpose, add schema=${this.#schema} to DATABASE_URL.`,
      );
    }
    if (action === 'create')
      warn(`${service} adopts the existing table ${table}, which it did not create.`);
  }
}
