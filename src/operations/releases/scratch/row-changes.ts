import type { Catalog, CatalogColumn, CatalogTable } from './catalog.ts';
import {
  isNamedBy,
  parenthesized,
  splitTokens,
  type Tokens,
  textOf,
  tokensAfter,
  tokensBefore,
  unquoted,
} from './tokens.ts';

/** What migrations do to stored rows, which no catalog shows. Tables and columns are given by identity. */
export class RowChanges {
  readonly tablesWithDeletions = new Set<string>();
  readonly rewrittenColumns = new Set<string>();
  /** The columns that get values. For a complete and unchanged copy, the column that first held them. */
  readonly sources = new Map<string, string | undefined>();

  /** Takes a statement and the catalog after it. Returns whether its form is understood. */
  note(tokens: Tokens, catalog: Catalog): boolean {
    const [verb] = tokens;
    if (verb === 'update') return this.#noteUpdate(tokens, tableAt(tokens.slice(1), catalog));
    const isInsert = verb === 'create' || (verb !== 'merge' && tokensAfter(tokens, 'into').length > 0);
    if (isInsert) return this.#noteInsert(tokens, catalog);
    if (verb === 'alter') return this.#noteConversions(tokens, tableAt(tokens.slice(1), catalog));
    if (verb !== 'delete' && verb !== 'truncate') return false;

    const names = splitTokens(tokensBefore(tokens.slice(1), 'using', 'where'));
    const tables = names.flatMap((name) => tableAt(name, catalog) ?? []);
    for (const { identity, columns } of tables) {
      this.tablesWithDeletions.add(identity);
      for (const column of columns) if (this.sources.has(column.identity)) this.#fill(column, undefined);
    }
    return tables.length === names.length;
  }

  #noteUpdate(tokens: Tokens, table: CatalogTable | undefined): boolean {
    const rest = tokensAfter(tokens, 'set');
    // The FROM of IS DISTINCT FROM does not end the assignments.
    const assignments = tokensBefore(rest, 'where', rest.includes('distinct') ? 'returning' : 'from');

    for (const [name, , ...value] of splitTokens(assignments)) {
      const column = named(table?.columns, name);
      if (column === undefined) return false;

      const isCopy = assignments.length === rest.length && value.length === 1;
      this.rewrittenColumns.add(column.identity);
      this.#fill(column, isCopy ? named(table?.columns, value[0]) : undefined);
    }
    return table !== undefined;
  }

  #noteInsert(tokens: Tokens, catalog: Catalog): boolean {
    const target = tokensBefore(tokensAfter(tokens, 'into', 'table'), 'select', 'values', 'as', 'with');
    const table = tableAt(target, catalog);
    if (table === undefined) return false;

    const listed = splitTokens(parenthesized(target)).map(([name]) => named(table.columns, name));
    const columns = listed.length > 0 && !target.includes('select') ? listed : table.columns;
    const sources = copiedColumns(tokensAfter(tokens, 'select'), catalog);
    const hasQuery = tokens.includes('select') || target.includes('table');
    for (const [position, column] of columns.entries()) {
      if (column !== undefined && hasQuery) this.#fill(column, sources[position]);
    }

    const mayOverwrite = tokens.includes('update') || tokensBefore(tokens, 'into').includes('replace');
    const hasTrigger = table.rules.some(({ kind }) => kind === 'trigger' || kind === 'rule');
    return !mayOverwrite && !hasTrigger && !tokens.includes('delete');
  }

  /** `ALTER c TYPE t USING e` rewrites the values, unless `e` is only the column or a cast of it to `t`. */
  #noteConversions(tokens: Tokens, table: CatalogTable | undefined): boolean {
    for (const action of splitTokens(tokens.slice(1))) {
      const [name, ...change] = tokensAfter(action, 'alter').filter((word) => word !== 'column');
      const column = named(table?.columns, name);
      const expression = tokensAfter(change, 'using');
      if (column === undefined || expression.length === 0) continue;

      const type = tokensBefore(tokensAfter(change, 'type'), 'using', 'collate');
      const isCast = isCastOf(expression, column, type);
      if (!isCast) this.rewrittenColumns.add(column.identity);
    }
    return true;
  }

  #fill({ identity }: CatalogColumn, source: CatalogColumn | undefined): void {
    const isSecondHand = source !== undefined && this.sources.has(source.identity);
    this.sources.set(identity, isSecondHand ? this.sources.get(source.identity) : source?.identity);
  }
}

function isCastOf(expression: Tokens, column: CatalogColumn, type: Tokens): boolean {
  const bare = (tokens: Tokens): string => textOf(tokens).replaceAll(/[\s()]/g, '');
  const name = bare([column.name.toLowerCase()]);
  const target = bare(type);
  const casts = [name, `${name}::${target}`, `${name}::text::${target}`, `cast${name}as${target}`];
  return casts.includes(bare(expression));
}

/** The column behind each item of a select list, if the query reads all rows of one table. */
function copiedColumns(query: Tokens, catalog: Catalog): readonly (CatalogColumn | undefined)[] {
  const from = tokensAfter(query, 'from');
  const isWholeTable = from.length === (from[1] === '.' ? 3 : 1);
  const table = isWholeTable ? tableAt(from, catalog) : undefined;
  if (table === undefined) return [];

  return splitTokens(tokensBefore(query, 'from')).flatMap(([name, ...rest]) => {
    if (name === '*') return table.columns;
    return rest.length === 0 ? named(table.columns, name) : undefined;
  });
}

const wordsBeforeTable = ['from', 'table', 'only', 'if', 'not', 'exists'];

function tableAt(tokens: Tokens, { tables }: Catalog): CatalogTable | undefined {
  const [first, separator, second] = tokens.filter((word) => !wordsBeforeTable.includes(word));
  const stored = tables.filter(({ query }) => query === null);
  if (separator !== '.') return named(stored, first);

  const inSchema = stored.filter(({ schema }) => isNamedBy(schema, first));
  return named(inSchema, second);
}

/** Finds nothing if the name is ambiguous. */
function named<Item extends { name: string }>(
  items: readonly Item[] | undefined,
  token: string | undefined,
): Item | undefined {
  const similar = items?.filter(({ name }) => isNamedBy(name, token)) ?? [];
  const found = similar.length > 1 ? similar.filter(({ name }) => name === unquoted(token)) : similar;
  return found.length === 1 ? found[0] : undefined;
}
