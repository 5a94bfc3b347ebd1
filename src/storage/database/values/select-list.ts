/** A word or symbol of a statement's outline, or the contents of a pair of parentheses. */
type Token = string | Token[];

/** One expression of a SELECT or RETURNING list. */
interface Item {
  readonly name: string;
  readonly expression: readonly Token[];
}

const wordSet = (words: string): ReadonlySet<Token | undefined> => new Set(words.split(' '));

const listStarts = wordSet('select returning');
const setOperators = wordSet('union intersect except');
const rowClauses = wordSet('where having group order limit offset window');
const withoutValueArguments = wordSet('filter over count exists on');

/** `t (a) AS (...)`, `AS t (a)`, `(...) t (a)` and `unnest(...) a`. */
const columnLists = [
  /\) as (not )?(materialized )?\(/,
  /\bas \w+ \( [a-z_]/,
  /\) (?!(from|using|values|select|join|and|or)\b)\w+ \( [a-z_]/,
  /\bunnest \(/,
];

/**
 * Traces the result columns of a statement to the expressions that they are computed from. Conditions,
 * ordering and other result columns have no part in a column's type, so they are left out.
 */
export class SelectList {
  /** The outline without the clauses that only choose or order rows. */
  readonly outline: string;
  readonly #items: Item[] = [];
  /** Some columns are named or combined by position, as in `t (a, b)`, which is not traced. */
  readonly #isPositional: boolean;

  constructor(outline: string) {
    const tokens = withoutConditions(parse(outline));
    this.outline = textOf(tokens);
    this.#collect(tokens);

    const hasUnion = /\b(union|intersect|except)\b/.test(outline);
    const hasUntracedBranch = /(select |, |\.)\*|\b(union|intersect|except)( all)? ?(\(|values)/.test(
      outline,
    );
    this.#isPositional =
      columnLists.some((list) => list.test(this.outline)) || (hasUnion && hasUntracedBranch);
  }

  /** Returns the expressions behind a result column, through subqueries. If unsure, it returns everything. */
  sourceOf(column: string): string {
    const name = column === '?column?' ? '' : column.toLowerCase().replaceAll(/\W/g, '_');
    const sources = new Set(this.#named(name));
    if (sources.size === 0 || this.#isPositional) return `${this.outline} ${name}`;

    // The loop also visits the items that it adds.
    for (const { expression } of sources) {
      for (const [word] of textOf(expression).matchAll(/\w+\b(?! \()/g)) {
        for (const item of this.#named(word)) sources.add(item);
      }
    }
    return [...sources].map(({ expression }) => textOf(expression)).join(' , ');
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

  #named(name: string): Item[] {
    return this.#items.filter((item) => item.name === name);
  }

  #collect(tokens: readonly Token[]): void {
    let previous: readonly Item[] = [];
    for (const [index, token] of tokens.entries()) {
      if (Array.isArray(token)) this.#collect(token);
      if (!listStarts.has(token)) continue;

      // The first branch of a UNION names the columns of all.
      const first = token === 'select' ? previous : [];
      previous = expressionsOf(tokens.slice(index + 1))
        .map(itemOf)
        .map((item, position) => ({ ...item, name: first[position]?.name ?? item.name }));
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

    // WITHIN GROUP (ORDER BY price) aggregates what it orders by.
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
    if (isFromClause || token === ';' || setOperators.has(token) || listStarts.has(token)) break;

    if (token === ',') expressions.push([]);
    else expressions.at(-1)?.push(token);
  }
  return expressions;
}

const isName = (token: Token | undefined): token is string =>
  typeof token === 'string' && /^[a-z_]/.test(token);

/** Names an expression as PostgreSQL does: by its alias, its column or its function. */
function itemOf(tokens: readonly Token[]): Item {
  const [first, second] = tokens;
  const last = tokens.at(-1);
  const beforeLast = tokens.at(-2);

  if (beforeLast === 'as') return { name: String(last), expression: tokens.slice(0, -2) };
  if (isName(last) && Array.isArray(beforeLast)) return { name: last, expression: tokens.slice(0, -1) };
  if (isName(last) && beforeLast !== ':') return { name: last.replace(/.*\./, ''), expression: tokens };

  const isCall = isName(first) && Array.isArray(second);
  return { name: isCall ? first : '', expression: tokens };
}
