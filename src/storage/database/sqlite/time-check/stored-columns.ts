import type { DatabaseSync } from 'node:sqlite';
import { quoteIdentifier } from '../../sql-text.ts';
import { columnTypePlaceholders } from '../../values/types.ts';
import type { StoredFormat } from './formats.ts';
import { programsOf } from './program.ts';

export interface StoredColumn {
  readonly table: string;
  readonly name: string;
  /** The declared type, in lower case. */
  readonly type: string;
  /** The format that the type guarantees. Any other column is "ordinary": only a scan shows what it holds. */
  readonly format: StoredFormat | undefined;
  /** Whether it belongs to a virtual table, which may take its values from anywhere. */
  readonly isVirtual: boolean;
}

/** A field that is undefined is a row id or an expression. */
export type RecordFields = readonly (StoredColumn | undefined)[];

interface ColumnRow {
  readonly name: string;
  readonly type: string;
  readonly hidden: number;
  readonly isVirtual: number;
}

const formatsByType: ReadonlyMap<string, StoredFormat> = new Map([
  [columnTypePlaceholders.timestamp.sqlite, 'iso'],
  [columnTypePlaceholders.date.sqlite, 'date'],
]);

/** The value of `hidden` for a generated column that is computed when it is read. */
const notStored = 2;

const columnsSql = `SELECT name, lower(type) AS type, hidden,
    $table IN (SELECT name FROM sqlite_master WHERE type = 'table' AND rootpage = 0) AS isVirtual
  FROM pragma_table_xinfo($table, 'main')`;

/** Says which columns a program's cursors read. It is valid for one version of the schema. */
export class StoredColumns {
  readonly native: DatabaseSync;
  readonly #byTable = new Map<string, readonly { column: StoredColumn; isStored: boolean }[]>();
  readonly #byRootPage = new Map<number, RecordFields>();

  constructor(native: DatabaseSync) {
    this.native = native;
    // A query makes the connection load another process's change of the schema. EXPLAIN does not.
    native.exec('SELECT 1 FROM sqlite_master LIMIT 0');
  }

  /** Returns the columns of a table or a view, in their declared order. */
  ofTable(table: string): readonly StoredColumn[] {
    return this.#entriesOf(table).map(({ column }) => column);
  }

  /** Returns the fields of the table or the index at a root page, in the order in which they are stored. */
  ofTree(rootPage: number): RecordFields {
    return this.#byRootPage.getOrInsertComputed(rootPage, () => {
      const treeSql = 'SELECT name, tbl_name FROM sqlite_master WHERE rootpage = ?';
      const [tree] = this.native.prepare(treeSql).all(rootPage);
      if (tree === undefined) return [];

      // A table WITHOUT ROWID is stored as an index too.
      const entries = this.#entriesOf(String(tree.tbl_name));
      const keys = this.native
        .prepare("SELECT cid FROM pragma_index_xinfo(?, 'main')")
        .all(String(tree.name));
      if (keys.length > 0) return keys.map(({ cid }) => entries[Number(cid)]?.column);
      return entries.filter(({ isStored }) => isStored).map(({ column }) => column);
    });
  }

  /** A program names a virtual table only by its address in memory, which a query of each table shows. */
  ofVirtualTable(address: string | null): RecordFields {
    const namesSql = "SELECT name FROM sqlite_master WHERE type = 'table' AND rootpage = 0";
    const tables = this.native.prepare(namesSql).all();

    for (const table of tables.map(({ name }) => String(name))) {
      const program = programsOf(this.native, `SELECT 1 FROM main.${quoteIdentifier(table)}`).flat();
      if (program.some(({ opcode, p4 }) => opcode === 'VOpen' && p4 === address))
        return this.ofTable(table);
    }
    return [];
  }

  #entriesOf(table: string): readonly { column: StoredColumn; isStored: boolean }[] {
    return this.#byTable.getOrInsertComputed(table, () => {
      const rows = this.native.prepare(columnsSql).all({ $table: table }) as unknown as ColumnRow[];

      return rows.map(({ name, type, hidden, isVirtual }) => ({
        column: { table, name, type, format: formatsByType.get(type), isVirtual: isVirtual === 1 },
        isStored: hidden !== notStored,
      }));
    });
  }
}

export const qualifiedNameOf = ({ table, name }: StoredColumn): string => `${table}.${name}`;
