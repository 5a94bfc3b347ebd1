/** A column of a table or a view. SQLite gives its flags as numbers. */
export interface TypedColumn {
  readonly table: string;
  readonly name: string;
  /** The TypeScript type of its values, if that is known. */
  readonly type: string | undefined;
  readonly isNullable: boolean | number;
  /** An insert may omit the column. */
  readonly hasDefault: boolean | number;
  /** The column is declared `GENERATED ALWAYS AS`, and cannot be written. */
  readonly isComputed: boolean | number;
}

export const jsonColumnTypeScriptType = 'string | number | boolean | object';
