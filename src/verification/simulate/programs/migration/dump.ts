import {
  nestedCommentRefusalOf,
  readMigrationFile,
  splitSqlStatements,
  stripSqlLiteralsAndComments,
} from '../../../../storage/database/engines/index.ts';
import { readInputFile, throwInvalidInputFile } from '../input-file.ts';

export interface DumpStatement {
  readonly sql: string;
  /** In lower case, on one line, and without comments, quotes or the text of strings. */
  readonly outline: string;
  /** The data of a COPY. */
  readonly rows?: string;
}

/** The commands of psql that have no effect on the schema. */
const psqlCommand =
  /^[ \t]*\\(restrict|unrestrict|connect|c|encoding|echo|timing|set\s+ON_ERROR_STOP)\b.*/gm;
const copyBlock = /^([ \t]*COPY\s[^;]*\sFROM\s+stdin\b[^;]*;)([ \t]*)\n([\s\S]*?)^\\\.[ \t]*$/gim;

const otherFormats = [
  [/^PGDMP/, 'is an archive of pg_dump. Turn it into SQL with `pg_restore --file`.'],
  [/^(SQLite format 3|PRAGMA )/, 'is from SQLite, but a schema file is applied to PostgreSQL.'],
  [/^(-- (MySQL|MariaDB) dump|\/\*M?!\d)/, 'is from MySQL, but a schema file is applied to PostgreSQL.'],
] as const;

/** Reads the statements of a schema file, such as the plain output of pg_dump. */
export function readDump(file: string): DumpStatement[] {
  const text = readInputFile(file, otherFormats).replaceAll(/\r+\n?/g, '\n');

  const blocks: string[] = [];
  const withoutRows = text.replace(copyBlock, (_, statement: string, padding: string, rows: string) => {
    blocks.push(withoutPadding(rows, padding));
    return statement;
  });

  const { script = '', refusal = nestedCommentRefusalOf(script, text) } = readMigrationFile({
    text: withoutRows.replace(psqlCommand, ''),
    isWhole: false,
  });
  if (refusal !== undefined) throwInvalidInputFile(file, `${refusal}.`);

  return splitSqlStatements(script).map((sql) => {
    const outline = stripSqlLiteralsAndComments(sql);
    if (!/^copy .* from stdin\b/.test(outline)) return { sql, outline };

    const rows =
      blocks.shift() ?? throwInvalidInputFile(file, `lacks the line \\. after the rows of: ${sql}`);
    return { sql, outline, rows };
  });
}

/** Spaces at the end of a row are data, unless the statement and every row end with the same ones. */
function withoutPadding(rows: string, padding: string): string {
  const lines = rows.split('\n').slice(0, -1);
  return lines.every((line) => line.endsWith(padding)) ? rows.replaceAll(`${padding}\n`, '\n') : rows;
}
