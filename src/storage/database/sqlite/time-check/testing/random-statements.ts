/** Writes random queries of `timeTestTables`, in which both sides of each comparison have one format. */
import type { Prng } from '../../../../../foundation/std/index.ts';

type Format = 'iso' | 'number' | 'sqlite';
type Columns = Readonly<Record<Format, readonly string[]>>;

interface Source {
  readonly alias: string;
  readonly sql: string;
  readonly columns: Columns;
}

const formats: readonly Format[] = ['iso', 'number', 'sqlite'];

const columnsByTable: Readonly<Record<string, Columns>> = {
  tickets: { iso: ['opened', 'closed'], number: ['cents', 'user_id', 'id', 'twice'], sqlite: [] },
  users: { iso: ['created', 'seen'], number: ['seen_ms', 'id'], sqlite: [] },
  sessions: { iso: ['expires'], number: ['hits', 'user_id'], sqlite: [] },
  spans: { iso: ['first', 'last'], number: ['seconds', 'id'], sqlite: ['shown'] },
  activity: { iso: ['at'], number: ['id'], sqlite: [] },
};

/** The first parameter is a Date, and the second a large number. */
const givenByFormat: Columns = {
  iso: ['?1', "'2030-02-01T00:00:00.000Z'"],
  number: ['?2', '123456', 'unixepoch()'],
  sqlite: ['CURRENT_TIMESTAMP', 'datetime(?1)'],
};

const frames = ['', 'ROWS 2 PRECEDING', 'GROUPS 1 PRECEDING', 'ROWS 1 PRECEDING EXCLUDE CURRENT ROW'];
const depthMax = 2;

export class RandomStatements {
  readonly #random: Prng;
  #aliases = 0;

  constructor(random: Prng) {
    this.#random = random;
  }

  correct(): string {
    return this.#query([this.#pick(formats), this.#pick(formats)], [], depthMax);
  }

  /** A time comes out of a random query, and is then compared with another format or added to. */
  wrong(): string {
    const source = this.#source(depthMax);
    const mistake = this.#pick(['> CURRENT_TIMESTAMP', '<= unixepoch()', '- 60 > 0']);
    return `SELECT 1 FROM ${source.sql} WHERE ${this.#column('iso', [source])} ${mistake}`;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  #oneIn(count: number): boolean {
    return this.#random.below(count) === 0;
  }

  #query(results: readonly Format[], outer: readonly Source[], depth: number): string {
    const selects = [this.#select(results, outer, depth)];
    if (this.#oneIn(5)) {
      selects.push(this.#pick(['UNION', 'UNION ALL', 'EXCEPT', 'INTERSECT']));
      selects.push(this.#select(results, outer, depth));
    }

    const order = this.#oneIn(3) ? `ORDER BY ${1 + this.#random.below(results.length)} DESC` : '';
    return `${selects.join(' ')} ${order} ${this.#oneIn(4) ? 'LIMIT 5 OFFSET 1' : ''}`;
  }

  #select(results: readonly Format[], outer: readonly Source[], depth: number): string {
    const own = [this.#source(depth)];
    let from = own[0]?.sql;
    while (own.length < 3 && this.#oneIn(3)) {
      const joined = this.#source(depth);
      own.push(joined);
      const kind = this.#pick(['', '', 'LEFT', 'RIGHT', 'FULL']);
      from += ` ${kind} JOIN ${joined.sql} ON ${this.#condition(own, depth - 1)}`;
    }

    const scope = [...own, ...own, ...outer];
    const style = this.#pick(['aggregate', 'window', 'plain', 'plain', 'plain']);
    const resultOf = (format: Format): string => {
      if (style === 'aggregate') return this.#aggregate(format, own);
      return style === 'window' ? this.#window(format, own) : this.#value(format, scope, depth);
    };

    const list = results.map((format, position) => `${resultOf(format)} AS c${position}`);
    const where = this.#condition(scope, depth);
    const grouping = style === 'aggregate' && !this.#oneIn(3) ? this.#grouping(own) : '';
    return `SELECT ${this.#oneIn(5) ? 'DISTINCT' : ''} ${list} FROM ${from} WHERE ${where} ${grouping}`;
  }

  #aggregate(format: Format, own: readonly Source[]): string {
    const name = this.#pick(format === 'number' ? ['sum', 'max'] : ['min', 'max']);
    return `${name}(${this.#pick(['', 'DISTINCT'])} ${this.#column(format, own)})`;
  }

  #grouping(own: readonly Source[]): string {
    const format = this.#pick(formats);
    const having = `${this.#aggregate(format, own)} > ${this.#pick(givenByFormat[format])}`;
    return `GROUP BY ${this.#column(this.#pick(formats), own)} HAVING ${having}`;
  }

  #window(format: Format, own: readonly Source[]): string {
    const name = this.#pick(['lag', 'lead', 'max', 'first_value', 'last_value']);
    const anyColumn = (): string => this.#column(this.#pick(formats), own);
    const window = `PARTITION BY ${anyColumn()} ORDER BY ${anyColumn()} ${this.#pick(frames)}`;
    return `${name}(${this.#column(format, own)}) OVER (${window})`;
  }

  #source(depth: number): Source {
    const alias = `t${this.#aliases++}`;
    if (depth <= 0 || this.#oneIn(2)) {
      const [table, columns] = this.#pick(Object.entries(columnsByTable));
      return { alias, sql: `${table} ${alias}`, columns };
    }

    const results = this.#pick([formats, formats.toReversed(), [...formats, 'iso'] as const]);
    const namesOf = (format: Format): string[] =>
      results.flatMap((each, position) => (each === format ? [`c${position}`] : []));
    const columns = { iso: namesOf('iso'), number: namesOf('number'), sqlite: namesOf('sqlite') };

    const query = this.#query(results, [], depth - 1);
    const sql = this.#oneIn(3) ? `WITH w AS MATERIALIZED (${query}) SELECT * FROM w` : query;
    return { alias, sql: `(${sql}) ${alias}`, columns };
  }

  #column(format: Format, scope: readonly Source[]): string {
    const { alias, columns } = this.#pick(scope);
    if (columns[format].length === 0) return `datetime(${this.#column('iso', scope)})`;
    return `${alias}.${this.#pick(columns[format])}`;
  }

  #value(format: Format, scope: readonly Source[], depth: number): string {
    if (depth <= 0 || this.#oneIn(2))
      return this.#oneIn(4) ? this.#pick(givenByFormat[format]) : this.#column(format, scope);

    const next = (other = format): string => this.#value(other, scope, depth - 1);
    const tested = this.#pick(formats);
    const conversions = {
      number: () => `(${next()} ${this.#pick(['+', '-', '*'])} unixepoch(${next('iso')}))`,
      sqlite: () => `datetime(${next('iso')})`,
      iso: () => `strftime('%Y-%m-%dT%H:%M:%fZ', ${next('sqlite')})`,
    };

    return this.#pick([
      () => `${this.#pick(['coalesce', 'max', 'ifnull', 'nullif'])}(${next()}, ${next()})`,
      () => `CASE WHEN ${this.#condition(scope, depth - 1)} THEN ${next()} ELSE ${next()} END`,
      () => `CASE ${next(tested)} WHEN ${next(tested)} THEN ${next()} END`,
      () => `(${this.#query([format], scope, depth - 1)})`,
      conversions[format],
    ])();
  }

  #condition(scope: readonly Source[], depth: number): string {
    const format = this.#pick(formats);
    const second = this.#pick(formats);
    const next = (other = format): string => this.#value(other, scope, depth - 1);
    const simple = (): string =>
      `${this.#column(format, scope)} ${this.#pick(['=', '=', '<', '>=', 'IS', '<>'])} ${next()}`;
    if (depth <= 0) return simple();

    const inner = (): string => this.#condition(scope, depth - 1);
    const row = (): string => `(${next()}, ${next(second)})`;
    const not = this.#pick(['', 'NOT']);
    return this.#pick([
      simple,
      () => `(${inner()} ${this.#pick(['AND', 'OR'])} ${inner()})`,
      () => `(${simple()} OR ${this.#condition(scope, 0)} OR ${this.#condition(scope, 0)})`,
      () => `${next()} BETWEEN ${next()} AND ${next()}`,
      () => `${next()} ${not} IN (${next()}, ${next()}, ${next()})`,
      () => `${next()} ${not} IN (${this.#query([format], scope, depth - 1)})`,
      () => `${row()} ${this.#pick(['=', '>', '<='])} ${row()}`,
      () => `${row()} ${not} IN (${this.#query([format, second], scope, depth - 1)})`,
      () => `${not} EXISTS (${this.#query([format], scope, depth - 1)})`,
    ])();
  }
}
