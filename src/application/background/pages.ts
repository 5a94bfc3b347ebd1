/**
 * Keyset pagination. A list is ordered by its group and then by further columns, and a cursor holds their
 * values in the last row of a page. So a page costs the same wherever it begins.
 */
import { HoldfastError, jsonOrUndefined, type KnownOptions } from '../../foundation/std/index.ts';
import type { Page, PageOptions } from '../../storage/database/index.ts';
import { groupOfScope, groupScopeOptions, isStorableKey } from './groups.ts';
import { checkWholeNumber } from './options.ts';

const defaultLength = 50;
const lengthMax = 1_000;

export const pageOptions: KnownOptions<PageOptions> = {
  ...groupScopeOptions,
  cursor: true,
  limit: true,
  reverse: true,
};

const isValueOfType = {
  TEXT: isStorableKey,
  INTEGER: (value: unknown): boolean => Number.isInteger(value) && Math.abs(value as number) < 2 ** 31,
  BIGINT: Number.isSafeInteger,
};

type ColumnType = keyof typeof isValueOfType;

/** The columns that order a list, with their SQL types. The first is `grp`, and together they are unique. */
export type ListOrder<Row> = { readonly [Column in keyof Row]?: ColumnType };

/** The SQL for one page. Each `:name` in it stands for `values.name`. */
export interface PageSql {
  /** Further conditions of a SELECT, each beginning with AND. */
  readonly conditions: string;
  /** ORDER BY and LIMIT. */
  readonly ending: string;
  readonly values: Readonly<Record<string, unknown>>;
}

/** One request for a page. `limit` and `cursor` often come from a client, so they are `invalid_argument`. */
export class PageRequest<Row> {
  /** Undefined if the list has all groups. */
  readonly group: string | undefined;
  readonly #order: readonly [column: string & keyof Row, type: ColumnType][];
  readonly #limit: number;
  readonly #isReversed: boolean;
  readonly #position: readonly unknown[] | undefined;

  constructor(
    definition: { readonly name: string; readonly group?: unknown },
    order: ListOrder<Row>,
    options: PageOptions,
  ) {
    this.group = groupOfScope(definition, options);
    this.#order = Object.entries(order) as [string & keyof Row, ColumnType][];
    this.#limit = checkWholeNumber('limit', options.limit ?? defaultLength, lengthMax);
    this.#isReversed = options.reverse === true;
    this.#position = options.cursor === undefined ? undefined : this.#parse(options.cursor);
  }

  /**
   * Reads the page. `select` runs the SQL, and may return rows that `isWanted` then leaves out. One row more
   * than the limit is read, to know whether another page follows.
   */
  async read(
    select: (sql: PageSql) => Promise<readonly Row[]>,
    isWanted: (row: Row) => boolean = () => true,
  ): Promise<Page<Row>> {
    const rows: Row[] = [];
    let position = this.#position;

    while (rows.length <= this.#limit) {
      const candidates = await select(this.#sqlAfter(position));
      rows.push(...candidates.filter(isWanted));
      if (candidates.length <= this.#limit) break;
      position = this.#positionOf(candidates.at(-1) as Row);
    }

    const items = rows.slice(0, this.#limit);
    if (rows.length === items.length) return { items, cursor: undefined };

    const last = JSON.stringify(this.#positionOf(items.at(-1) as Row));
    return { items, cursor: Buffer.from(last).toString('base64url') };
  }

  #sqlAfter(position: readonly unknown[] | undefined): PageSql {
    const { group } = this;
    const values: Record<string, unknown> = { group, count: this.#limit + 1 };
    for (const [index, [column]] of this.#order.entries()) values[`after_${column}`] = position?.[index];

    // A named group replaces that of the cursor, so no cursor leads out of it.
    const order = group === undefined ? this.#order : this.#order.slice(1);
    const columns = order.map(([column]) => column);
    // With a CAST, SQLite would seek by the first column only.
    const after = columns.map((column) => `:after_${column}`);

    const inGroup = group === undefined ? '' : 'AND grp = :group';
    const beyond = position
      ? `AND (${columns.join()}) ${this.#isReversed ? '<' : '>'} (${after.join()})`
      : '';
    const sorted = columns.map((column) => (this.#isReversed ? `${column} DESC` : column));
    return { conditions: `${inGroup} ${beyond}`, ending: `ORDER BY ${sorted.join()} LIMIT :count`, values };
  }

  #positionOf(row: Row): unknown[] {
    return this.#order.map(([column]) => row[column]);
  }

  #parse(cursor: string): unknown[] {
    const position = jsonOrUndefined(Buffer.from(String(cursor), 'base64url').toString());
    const fits = (values: readonly unknown[]): boolean =>
      values.length === this.#order.length &&
      this.#order.every(([, type], n) => isValueOfType[type](values[n]));

    if (Array.isArray(position) && fits(position)) return position;
    throw new HoldfastError('invalid_argument', 'The cursor is not one of this list: start without it.');
  }
}

/** Merges SELECTs that each follow an index into one statement, so that they read one snapshot. */
export function mergedPageSql(selects: readonly string[], { conditions, ending }: PageSql): string {
  const parts = selects.map((select) => `SELECT * FROM (${select} ${conditions} ${ending}) AS part`);
  return `SELECT * FROM (${parts.join(' UNION ALL ')}) AS parts ${ending}`;
}
