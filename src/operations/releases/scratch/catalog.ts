export interface CatalogColumn {
  /** Stays the same through a renaming, and differs after the column is dropped and added again. */
  readonly identity: string;
  readonly name: string;
  readonly type: string;
  /** The values of an enum, or of the elements of an array of enums. */
  readonly labels: readonly string[] | null;
  readonly isNotNull: boolean;
  /** What an insert that omits the column stores. */
  readonly default: string | null;
  /** Whether the database refuses a value for it. */
  readonly isGenerated: boolean;
  readonly collation: string | null;
  /** The identity of the sequence that numbers it on PostgreSQL. */
  readonly counter?: string | null;
}

/** Something that decides which reads and writes of a table succeed, or what else they do. */
export interface CatalogRule {
  readonly kind: 'constraint' | 'trigger' | 'policy' | 'rule' | 'setting';
  readonly definition: string;
  /** Empty if it concerns the whole table. */
  readonly columns: readonly string[];
  /** The name by which ON CONFLICT ON CONSTRAINT can refer to it. */
  readonly name?: string | null;
}

/** A table or a view. */
export interface CatalogTable {
  readonly identity: string;
  readonly schema: string;
  readonly name: string;
  readonly isTemporary?: boolean;
  /** The query of a view. */
  readonly query: string | null;
  readonly columns: readonly CatalogColumn[];
  readonly rules: readonly CatalogRule[];
}

/** A function, a sequence, a type or an extension. */
export interface CatalogObject {
  readonly name: string;
  /** Unique in the database, such as `function public.total(integer)`. */
  readonly title: string;
  readonly definition: string;
}

export interface Catalog {
  readonly tables: readonly CatalogTable[];
  readonly objects: readonly CatalogObject[];
}

/** An empty database in memory. */
export interface ScratchDatabase {
  /** Throws the database's error, after which other statements can still run. */
  run(sql: string, isPending: boolean): Promise<void>;
  /** Throws the database's error for a statement on rows, without running it. */
  plan(sql: string): Promise<void>;
  endMigration(): Promise<void>;
  catalog(): Promise<Catalog>;
  close(): Promise<void>;
}
