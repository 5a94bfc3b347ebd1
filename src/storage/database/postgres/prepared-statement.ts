import pg from 'pg';
import { mapSqlSegments, usesPlatformTables } from '../sql-text.ts';
import type { RowConverter } from './columns.ts';

const { BOOL, INT2, INT4, INT8, TEXT, VARCHAR, UUID } = pg.types.builtins;

const isInteger = (bound: number) => (text: string) =>
  /^(0|-?[1-9]\d*)$/.test(text) && Math.abs(Number(text)) < bound;

/** For each parameter type, a test of whether a string converts to that type without loss. */
const isExactBy: ReadonlyMap<number, (text: string) => boolean> = new Map([
  [TEXT, () => true],
  [VARCHAR, () => true],
  [INT2, isInteger(2 ** 15)],
  [INT4, isInteger(2 ** 31)],
  [INT8, isInteger(2 ** 63)],
  [BOOL, (text) => text === 'true' || text === 'false'],
  [UUID, (text) => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(text)],
]);

/** A named prepared statement on one connection. */
export class PreparedStatement {
  readonly name: string;
  readonly text: string;
  /**
   * The result columns. They are set after the first successful execution, which proves that the statement
   * exists on the server.
   */
  columns: RowConverter | undefined;
  /** The types that the server has inferred for the parameters. */
  parameterTypes: readonly number[] = [];
  readonly #isOwn: boolean;
  #hasTimeLiteral = false;

  constructor(name: string, text: string) {
    this.name = name;
    this.text = text;
    this.#isOwn = usesPlatformTables(text);
    mapSqlSegments(text, String, (quoted) => {
      this.#hasTimeLiteral ||= /^[eE]?['$].*(\d|now|today|tomorrow|yesterday)/is.test(quoted);
      return quoted;
    });
  }

  /**
   * Whether executing the prepared statement with these values is equivalent to parsing it again. The server
   * evaluated its literals once, with the time and time zone of that moment. It also keeps the parameter
   * types when a migration changes a column, so '007' for a former INTEGER would be stored as '7'. The
   * platform's own columns never change.
   */
  accepts(values: readonly (string | Buffer | null)[]): boolean {
    if (this.columns === undefined || this.#hasTimeLiteral) return false;
    const isExact = (value: string | Buffer | null, index: number): boolean =>
      value === null ||
      (typeof value === 'string' && isExactBy.get(this.parameterTypes[index] ?? 0)?.(value) === true);
    return this.#isOwn || values.every(isExact);
  }
}
