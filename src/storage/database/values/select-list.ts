/** A word or symbol of a statement's outline (`outlineOf`), or the contents of a pair of parentheses. */
type Token = string | Token[];

/** One expression of a SELECT or RETURNING list. */
interface Item {
  readonly name: string;
  readonly expression: readonly Token[];
  /** The query whose list has the item. A function in FROM has none. */
  readonly query?: readonly Token[];
}

const wordSet = (words: string): ReadonlySet<Token | undefined> => new Set(words.split(' '));

const listStarts = wordSet('select returning');
const setOperators = wordSet('union intersect except');
const rowClauses = wordSet('where having group order limit offset window');
const withoutValueArguments = wordSet('filter over count exists on');

const tableStarts = wordSet('from join lateral ,');
const joinKeywords = wordSet('join inner left right full cross natural on using');
const commonTableModifiers = wordSet('not materialized');
const keywordsBeforeGroups = wordSet('from using values select join and or in else then');

/** Matches a UNION branch whose columns cannot be lined up with those of the other branches. */
const untracedBranch = /(select|,|\.) \*|\b(union|intersect|except)( all)? (\(|values)/;

/**
 * Traces the result columns of a statement to the expressions that they are computed from. Conditions,
 * ordering and other result columns have no part in a column's type, so they are left out.
 */
export class SqlSelectListAnalyzer {
  /** The statement's outline, without the clauses that only filter or order rows. */
  readonly outline: string;
  readonly #items: Item[] = [];
  /** The columns that are named by position, as in `t (a, b)`, which is not traced. */
  readonly #positionalNames = new Set<string>();
  readonly #hasUntracedUnion: boolean;
  readonly #outermost: readonly Token[];

  constructor(outline: string) {
    const tokens = withoutConditions(parse(outline));
    this.outline = textOf(tokens);
    this.#outermost = tokens;
    this.#collect(tokens);

    const hasUnion = /\b(union|intersect|except)\b/.test(this.outline);
    this.#hasUntracedUnion = hasUnion && untracedBranch.test(this.outline);
  }

  /**
   * Returns the expressions that a result column is computed from, following subqueries. If the column cannot
   * be traced, it returns the text of the whole statement.
   */
  sourceOf(name: string): string {
    const named = this.#named(name);
    const outermost = named.filter(({ query }) => query === this.#outermost);
    const sources = new Set(outermost.length > 0 ? outermost : named);
    const everything = `${this.outline} ${name}`;
    if (sources.size === 0 || this.#hasUntracedUnion || this.#positionalNames.has(name)) return everything;

    // The loop also visits the items that it adds.
    for (const { expression, query } of sources) {
      for (const [word] of textOf(expression).matchAll(/\w+\b(?! \()/g)) {
        if (this.#positionalNames.has(word)) return everything;
        for (const item of this.#named(word)) if (this.#isVisibleIn(query, item)) sources.add(item);
      }
    }
    return [...sources].map((item) => this.#withoutSubqueryColumns(item)).join(' , ');
  }

  /** Returns the tables that a qualifier stands for, or nothing if it may stand for a subquery. */
  tablesOf(qualifier: string): readonly string[] {
    const references = this.outline.matchAll(/\b(?:from|join) (?=([\w.]+)(?: as)?(?: (\w+))?)/g);
    const tables = [...references]
      .filter(([, table, alias]) => table === qualifier || alias === qualifier)
      .map(([, table = '']) => table);

    const isCommonTable = (table: string): boolean =>
      new RegExp(`\\b${table} (\\(|as (\\(|not |materialized ))`).test(this.outline);
    const isSubquery = new RegExp(`\\) (as )?${qualifier}\\b`).test(this.outline);
    return isSubquery || tables.some(isCommonTable) ? [] : tables;
  }

  /** Leaves out the names that a subquery supplies, so that they are not taken for columns of its tables. */
  #withoutSubqueryColumns({ expression, query = [] }: Item): string {
    const text = textOf(expression);
    if (/\bselect\b/.test(text)) return text;

    // An unqualified name that two tables supply is an error, unless the join merges the two columns.
    const mergesColumns = query.includes('using') || query.includes('natural');
    const supplied = subqueriesOf(query).flatMap(({ alias, query: source }) =>
      this.#items
        .filter((item) => item.query === source)
        .flatMap(({ name }) => (mergesColumns ? [`${alias}.${name}`] : [name, `${alias}.${name}`])),
    );
    const references = /(?<![\w.]|: |\bas )[\w.]+(?![\w.]| [('])/g;
    return text.replaceAll(references, (word) => (supplied.includes(word) ? '?' : word));
  }

  /** An alias means nothing within its own list, unless that is of a recursive query. */
  #isVisibleIn(reader: Item['query'], { query }: Item): boolean {
    if (query === this.#outermost) return false;
    return query === undefined || query !== reader || this.outline.includes('with recursive ');
  }

  #named(name: string): Item[] {
    return this.#items.filter((item) => item.name === name);
  }

  #collect(tokens: readonly Token[]): void {
    this.#items.push(...tableFunctionsOf(tokens));
    for (const name of positionalNamesOf(tokens)) this.#positionalNames.add(name);

    let previous: readonly Item[] = [];
    for (const [index, token] of tokens.entries()) {
      if (Array.isArray(token)) this.#collect(token);
      if (!listStarts.has(token)) continue;

      // The first branch of a UNION determines the column names of all branches.
      const first = token === 'select' ? previous : [];
      previous = expressionsOf(tokens.slice(index + 1))
        .map(itemOf)
        .map((item, position) => ({ ...item, query: tokens, name: first[position]?.name ?? item.name }));
      this.#items.push(...previous);
    }
  }
}

function parse(outline: string): Token[] {
  const root: Token[] = [];
  const open: Token[][] = [];
  for (const [token] of outline.matchAll(/[\w.]+|\S/g)) {
    const current = open.at(-1) ?? root;
    if (token === '(' || token === '[') {
      const group: Token[] = [];
      current.push(group);
      open.push(group);
    } else if (token === ')' || token === ']') open.pop();
    else current.push(token);
  }
  return root;
}

function textOf(tokens: readonly Token[]): string {
  return tokens.map((token) => (Array.isArray(token) ? `( ${textOf(token)} )` : token)).join(' ');
}

function withoutConditions(tokens: readonly Token[]): Token[] {
  const kept: Token[] = [];
  let isInRowClause = false;
  let isInCondition = false;

  for (const [index, token] of tokens.entries()) {
    const before = tokens[index - 1];
    const isKeywordAsName = before === 'as' || before === 'within';
    if (rowClauses.has(token) && !isKeywordAsName) isInRowClause = true;
    if (listStarts.has(token) || setOperators.has(token)) isInRowClause = false;
    if (token === 'case' || token === 'when') isInCondition = true;
    if (token === 'then') isInCondition = false;
    if (isInRowClause || isInCondition) continue;

    // Keep the contents of `WITHIN GROUP (ORDER BY price)`, because the ordering expression is the value that
    // is aggregated.
    if (!Array.isArray(token) || before === 'group') kept.push(token);
    else kept.push(withoutValueArguments.has(before) ? [] : withoutConditions(token));
  }
  return kept;
}

/** Splits the list at the start of `tokens`. */
function expressionsOf(tokens: readonly Token[]): Token[][] {
  const expressions: Token[][] = [[]];
  for (const [index, token] of tokens.entries()) {
    const isFromClause = token === 'from' && tokens[index - 1] !== 'distinct' && tokens[index - 1] !== 'as';
    const endsSelect = token === ';' || setOperators.has(token);
    if (isFromClause || endsSelect || listStarts.has(token)) break;

    if (token === ',') expressions.push([]);
    else expressions.at(-1)?.push(token);
  }
  return expressions;
}

const isName = (token: Token | undefined): token is string =>
  typeof token === 'string' && /^[a-z_]/.test(token);

/** Returns the subqueries, and the query's own common tables, in its FROM clause. */
function subqueriesOf(tokens: readonly Token[]): { query: Token[]; alias: string }[] {
  const start = tokens.indexOf('from');
  if (start < 0 || tokens.some((token) => setOperators.has(token))) return [];

  const clause = tokens.slice(start).filter((token) => token !== 'as');
  return clause.flatMap((table, index) => {
    if (!tableStarts.has(clause[index - 1])) return [];

    const [next, afterNext] = clause.slice(index + 1, index + 3);
    const hasAlias = isName(next) && !joinKeywords.has(next);
    const alias = hasAlias ? next : table;
    const renamesColumns = hasAlias && Array.isArray(afterNext);

    const isDefinition = (_: Token, at: number): boolean =>
      at < start && tokens[at - 2] === table && tokens[at - 1] === 'as';
    const query = Array.isArray(table) ? table : tokens.find(isDefinition);
    return Array.isArray(query) && isName(alias) && !renamesColumns ? [{ query, alias }] : [];
  });
}

/** Returns the names in the column lists of `t (a) AS (...)`, `AS t (a)` and `(...) t (a)`. */
function positionalNamesOf(tokens: readonly Token[]): string[] {
  return tokens.flatMap((token, index) => {
    const table = tokens[index - 1];
    if (!Array.isArray(token) || token.some((each) => listStarts.has(each))) return [];
    if (!isName(table) || keywordsBeforeGroups.has(table)) return [];

    const before = tokens[index - 2];
    const body = tokens[index + 2];
    const isOfAlias = before === 'as' || Array.isArray(before);
    const isOfCommonTable =
      tokens[index + 1] === 'as' && (Array.isArray(body) || commonTableModifiers.has(body));
    return isOfAlias || isOfCommonTable ? token.filter(isName) : [];
  });
}

/** A function in FROM, such as `unnest(prices) p`, yields a column with its own name or its alias. */
function tableFunctionsOf(tokens: readonly Token[]): Item[] {
  const items: Item[] = [];
  let isInFrom = false;

  for (const [index, token] of tokens.entries()) {
    if (token === 'from') isInFrom = true;
    if (listStarts.has(token)) isInFrom = false;

    const [parameters, next, afterNext] = tokens.slice(index + 1, index + 4);
    const isTable = isInFrom && tableStarts.has(tokens[index - 1]) && token !== 'lateral';
    if (!isTable || !isName(token) || !Array.isArray(parameters)) continue;

    const names = [token, next === 'as' ? afterNext : next].filter(isName);
    items.push(...names.map((name) => ({ name, expression: [token, parameters] })));
  }
  return items;
}

/** Returns `x` for `x::type` and for `CAST(x AS type)`. */
function operandOfCast(tokens: readonly Token[]): readonly Token[] | undefined {
  const [first, second] = tokens;
  if (first === 'cast' && Array.isArray(second)) return second.slice(0, second.indexOf('as'));
  return tokens.includes(':') ? tokens.slice(0, tokens.indexOf(':')) : undefined;
}

/** Names an expression as PostgreSQL does: by its alias, its column or its function. */
function itemOf(tokens: readonly Token[]): Item {
  const [first, second] = tokens;
  const last = tokens.at(-1);
  const beforeLast = tokens.at(-2);

  if (first === 'distinct' && second === 'on') return itemOf(tokens.slice(3));
  if (beforeLast === 'as') return { name: String(last), expression: tokens.slice(0, -2) };
  if (isName(last) && Array.isArray(beforeLast)) return { name: last, expression: tokens.slice(0, -1) };
  if (isName(last) && beforeLast !== ':') return { name: last.replace(/.*\./, ''), expression: tokens };

  const inner = tokens.length === 1 && Array.isArray(first) ? first : operandOfCast(tokens);
  if (inner !== undefined) return { name: itemOf(inner).name, expression: tokens };

  const isCall = isName(first) && Array.isArray(second);
  return { name: isCall ? first : '', expression: tokens };
}
