import { type Kysely, sql } from 'kysely';
import { mapSqlSegments } from '../sql-text.ts';
import type { AnyTables } from './list.ts';

const identifier = String.raw`(?:"[^"]+"|[\p{L}\d_$]+)`;
/** Captures the index and its table. */
const concurrentIndex = new RegExp(
  `^create (?:unique )?index concurrently (?:if not exists )?(${identifier}) ` +
    `on (?:only )?((?:${identifier} \\. )*${identifier})`,
  'iu',
);

/** A failed concurrent build leaves an invalid index, which IF NOT EXISTS would accept as complete. */
export async function dropInvalidIndex(db: Kysely<AnyTables>, text: string): Promise<void> {
  const code = mapSqlSegments(
    text,
    (part) => part.replaceAll(/[.(]/g, ' $& '),
    (part) => (part.startsWith('"') ? ` ${part} ` : ' '),
  );
  const [, name, table] = concurrentIndex.exec(code.replaceAll(/\s+/g, ' ').trim()) ?? [];
  if (name === undefined) return;
  const select = sql<{ index: string }>`SELECT indexrelid::regclass::text AS index
    FROM pg_index JOIN pg_class c ON c.oid = indexrelid
    WHERE indrelid = to_regclass(${table}) AND relname = (parse_ident(${name}))[1]::name AND NOT indisvalid`;
  for (const { index } of (await select.execute(db)).rows) {
    await sql.raw(`DROP INDEX CONCURRENTLY ${index}`).execute(db);
  }
}
