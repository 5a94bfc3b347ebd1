import { ImportError } from '../../../contracts/files/problems.ts';
import { splitList } from '../../../contracts/files/wire.ts';
import { Price } from '../../../contracts/schemas.ts';
import type { TableRow } from '../formats/table.ts';
import { type Questions, type Readings, readingUnder } from '../questions.ts';
import type { Columns } from './columns.ts';

const amountPatterns = {
  point: /^(?<whole>\d*|[1-9]\d{0,2}(?:[,'’\s]\d{3})+)(?:\.(?<fraction>\d+|-))?$/,
  comma: /^(?<whole>\d*|[1-9]\d{0,2}(?:[.'’\s]\d{3})+)(?:,(?<fraction>\d+|-))?$/,
};
const currencyPattern = /^[\p{L}\p{Sc}]{1,4}|[\p{L}\p{Sc}]{1,4}$/u;

/** The amount of a price under each decimal mark that can read it. */
function priceReadings(text: string): Readings {
  const readings = new Map<string, number>();
  if (!/\d/.test(text)) return readings;

  const bare = text.replace(currencyPattern, '').trim();
  const [exponent = ''] = /e[+-]\d+$/i.exec(bare) ?? [];
  for (const [mark, pattern] of Object.entries(amountPatterns)) {
    const { whole, fraction = '' } = pattern.exec(bare.replace(exponent, ''))?.groups ?? {};
    // Scientific notation has one digit before the decimal mark.
    if (whole === undefined || (exponent !== '' && whole.length > 1)) continue;
    const amount = Number(`${whole.replace(/\D/g, '')}.${fraction.replace('-', '')}${exponent}`);
    if (Price.safeParse(amount).success) readings.set(mark, amount);
  }
  return readings;
}

const symbolsOf = (currency: string): string[] =>
  (['symbol', 'narrowSymbol'] as const)
    .flatMap((currencyDisplay) =>
      new Intl.NumberFormat('en', { style: 'currency', currency, currencyDisplay }).formatToParts(0),
    )
    .flatMap(({ type, value }) => (type === 'currency' ? value.toUpperCase() : []));

/** Reads what visits cost. It surveys all rows and asks its question before it reads one. */
export class PriceReader {
  readonly #columns: Columns;
  readonly #shopCurrency: string;
  readonly #amounts = new Map<string, Readings>();
  readonly #codes = new Set(Intl.supportedValuesOf('currency'));
  readonly #symbols = new Map<string, string[]>();
  #decimalMark: string | null = null;

  constructor(columns: Columns, shopCurrency: string) {
    this.#columns = columns;
    this.#shopCurrency = shopCurrency;
  }

  survey(row: TableRow): void {
    for (const text of [this.#columns.text(row, 'price'), ...this.#itemTexts(row)]) {
      if (!this.#amounts.has(text)) this.#amounts.set(text, priceReadings(text));
    }
  }

  ask(questions: Questions): void {
    this.#decimalMark = questions.askConvention('decimal_mark', this.#amounts, String);
  }

  read(row: TableRow): { total: number | undefined; items: number[]; currency: string } {
    const text = this.#columns.text(row, 'price');
    const total = text === '' ? undefined : this.#amountOf(text);

    const stated = this.#columns.text(row, 'currency');
    const ofColumn = this.#currencyOf(stated, this.#shopCurrency);
    const currency = this.#currencyOf(currencyPattern.exec(text)?.[0] ?? '', ofColumn);
    if (stated !== '' && currency !== ofColumn)
      throw new ImportError('two_currencies', { text, currency: ofColumn });

    return { total, items: this.#itemTexts(row).map((item) => this.#amountOf(item)), currency };
  }

  #itemTexts(row: TableRow): string[] {
    return splitList(this.#columns.text(row, 'service_prices'));
  }

  #amountOf(text: string): number {
    const amount = readingUnder(this.#decimalMark, this.#amounts.get(text));
    if (amount === undefined) throw new ImportError('bad_price', { text });
    return amount;
  }

  /** Many currencies share a symbol such as $, so that can only stand for the expected one. */
  #currencyOf(text: string, expected: string): string {
    const written = text.toUpperCase().replace(/^(€|EUROS?)$/, 'EUR') || expected;
    if (this.#codes.has(written)) return written;

    const symbols = this.#symbols.get(expected) ?? symbolsOf(expected);
    this.#symbols.set(expected, symbols);
    if (!symbols.includes(written)) throw new ImportError('bad_currency', { text, currency: expected });
    return expected;
  }
}
