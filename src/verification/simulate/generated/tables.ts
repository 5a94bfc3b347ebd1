import { sql } from 'kysely';
import type { AnyTables, Database } from '../../../storage/database/index.ts';

interface Column {
  readonly tbl: string;
  readonly name: string;
  readonly generated: unknown;
  readonly type: string;
}

const columnsSql = {
  sqlite: `SELECT t.name AS tbl, c.name, c.type, CASE lower(c.type) WHEN 'integer' THEN c.pk END AS generated
    FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table' ORDER BY t.name, c.cid`,
  postgresql: `SELECT table_name AS tbl, column_name AS name, data_type AS type,
    is_identity = 'YES' OR coalesce(column_default, '') LIKE 'nextval%' AS generated
    FROM information_schema.columns WHERE table_schema = current_schema()
    ORDER BY table_name, ordinal_position`,
};

/**
 * Returns the contents of the application's tables, without what differs between two correct runs of a
 * handler: generated ids, times, and the characters of texts, which may be random or salted.
 */
export async function tableShapes(given: Database<AnyTables>): Promise<Map<string, string>> {
  const database = given.withoutPlugins();
  const { rows } = await sql.raw<Column>(columnsSql[given.status().system]).execute(database);
  const own = rows.filter(({ tbl }) => !/^(holdfast_|sqlite_|schema_versions$)/.test(tbl));
  const shapes = new Map<string, string>();
  for (const [table, columns] of Map.groupBy(own, ({ tbl }) => tbl)) {
    const compared = columns.filter(({ name, generated }) => !generated && !/(^id|Id|_id)$/.test(name));
    // PostgreSQL returns a NUMERIC as text.
    const shapeOfRow = (row: Record<string, unknown>): string =>
      compared.map(({ name, type }) => shapeOf(type === 'numeric' ? Number(row[name]) : row[name])).join();
    const all = await database.selectFrom(table).selectAll().execute();
    shapes.set(table, all.map(shapeOfRow).sort().join('\n') + all.length);
  }
  return shapes;
}

function shapeOf(value: unknown): unknown {
  if (value instanceof Date) return 'time';
  // Seconds and milliseconds since 1970 are larger than this.
  if (typeof value === 'number') return value > 1e9 ? 'time' : value;
  if (typeof value === 'string') return /^\d{4}-\d\d-\d\d[T ]/.test(value) ? 'time' : value.length;
  if (value instanceof Uint8Array) return value.length;
  return typeof value === 'object' && value !== null ? Object.values(value).map(shapeOf).join() : value;
}
