import type { FastifyInstance } from 'fastify';
import { HoldfastError, sql } from 'holdfast';
import type { RawBuilder } from 'holdfast/database';
import type { ServiceContext } from 'holdfast/service';
import {
  type ExportCursor,
  type ExportedRows,
  type ExportedRowsPage,
  type SourceTableName,
  tableExportUrlPrefix,
} from './contracts/warehouse.ts';
import { limits } from './limits.ts';

export interface TableExportDefinition<Name extends SourceTableName, Row> {
  readonly name: Name;
  /** The table whose column `id` the first part of the key refers to. */
  readonly idsFrom: string;
  /** Selects the rows after a key, in the order of their keys. */
  select(after: ExportCursor): RawBuilder<Row>;
  toRow(row: Row): ExportedRows[Name];
}

/** Lets the warehouse's backfill page through a table of this service, on a replica where there is one. */
export function addTableExportRoute<Name extends SourceTableName, Row, Tables>(
  app: FastifyInstance,
  { database, requireCaller }: Pick<ServiceContext<Tables>, 'database' | 'requireCaller'>,
  { name, idsFrom, select, toRow }: TableExportDefinition<Name, Row>,
): void {
  async function read<Result>(query: RawBuilder<Result>): Promise<Result[]> {
    const replica = database.replica() as unknown as typeof database;
    return (await query.execute(replica)).rows;
  }

  app.get<{ Querystring: { after?: unknown } }>(
    `${tableExportUrlPrefix}/${name}`,
    { onRequest: requireCaller('analytics') },
    async ({ query }): Promise<ExportedRowsPage<Name>> => {
      const [, id, seq] = /^(\d{1,10}),(\d{1,10})$/.exec(String(query.after ?? '0,0')) ?? [];
      if (id === undefined) throw new HoldfastError('invalid_argument', 'after must be a key such as 7,0.');
      const rows = await read(sql<Row>`${select([Number(id), Number(seq)])} LIMIT ${limits.pageRowsMax}`);
      const [last] = await read(sql<{ id: number | null }>`SELECT MAX(id) AS id FROM ${sql.id(idsFrom)}`);
      // The warehouse keeps exported rows permanently, so they must not come from a commit that a crash could
      // still undo.
      await database.settled();
      return { rows: rows.map(toRow), lastId: last?.id ?? 0 };
    },
  );
}
