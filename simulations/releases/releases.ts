/** Releases of the application in `project`, each in an unsafe and a safe version. */

/** Replaces the first occurrence of a text in a file. */
export type SourceTextEdit = readonly [file: string, from: string, to: string];

export interface ReleaseTestCase {
  readonly name: string;
  /**
   * The id of the change that `holdfast diff` reports. If it is absent, only simulation can detect the unsafe
   * release.
   */
  readonly change?: string;
  /** The id of a change that `holdfast diff` only warns about. */
  readonly warning?: string;
  /** The id of a warning that the safe version gets too. */
  readonly safeWarning?: string;
  /** The failure that `holdfast simulate --from` reports, if the scenario triggers the problem. */
  readonly failure?: RegExp;
  readonly unsafe: readonly SourceTextEdit[];
  readonly safe: readonly SourceTextEdit[];
}

const shop = (from: string, to: string): SourceTextEdit => ['shop.ts', from, to];
const migrate = (...statements: string[]): SourceTextEdit =>
  shop('\n];', `\n${JSON.stringify(statements)},\n];`);

const addAmount = migrate('ALTER TABLE orders ADD COLUMN amount INTEGER');
const writeBoth = shop('price: cents', 'price: cents, amount: cents');

const quoteStep = shop(
  "  .local('store', {",
  "  .local('quote', { run: ({ input }) => ({ cents: input.cents }) })\n  .local('store', {",
);
const confirmWith = (cents: string): SourceTextEdit =>
  shop(
    'async run({ tx, input: { id, cents } }) {\n      await tx.publish',
    `async run({ tx, input, results }) { const { id } = input; const cents = ${cents}; await tx.publish`,
  );

export const releaseTestCases: readonly ReleaseTestCase[] = [
  {
    name: 'a renamed consumer',
    change: 'consumer:books.tally',
    failure: /books-1 cannot start the new release.*formerName: 'tally'/,
    unsafe: [['books.ts', 'tally: {', 'bookSale: {']],
    safe: [['books.ts', 'tally: {', "bookSale: { formerName: 'tally',"]],
  },
  {
    name: 'a renamed job',
    change: 'job:shop.send-receipt',
    failure: /The receipts and the orders differ/,
    unsafe: [shop("'send-receipt'", "'mail-receipt'")],
    safe: [shop("'send-receipt'", "'mail-receipt'"), shop('}));', "}), { formerName: 'send-receipt' });")],
  },
  {
    name: 'a renamed step',
    change: 'step:shop.purchase.confirm',
    warning: 'step:shop.purchase.settle',
    failure: /The ledger and the orders differ/,
    unsafe: [shop("'confirm', {", "'settle', {")],
    safe: [shop("'confirm', {", "'settle', { formerName: 'confirm',")],
  },
  {
    name: 'a new field in an input',
    change: 'operation:shop.buy',
    unsafe: [['contracts.ts', 'input: Order,', 'input: Order.extend({ currency: z.string() }),']],
    safe: [
      ['contracts.ts', 'input: Order,', "input: Order.extend({ currency: z.string().default('EUR') }),"],
    ],
  },
  {
    name: 'a new field in an event',
    change: 'event:shop.sold',
    failure: /The ledger and the orders differ/,
    unsafe: [
      ['contracts.ts', 'cents: z.int() }', 'cents: z.int(), currency: z.string() }'],
      shop('Sold, { id, cents }', "Sold, { id, cents, currency: 'EUR' }"),
    ],
    safe: [
      ['contracts.ts', 'cents: z.int() }', "cents: z.int(), currency: z.string().default('EUR') }"],
      shop('Sold, { id, cents }', "Sold, { id, cents, currency: 'EUR' }"),
    ],
  },
  {
    name: 'an edited migration',
    change: 'migration:shop.1',
    failure: /cannot start the new release: .*Migration 1 of shop was edited/,
    unsafe: [shop('price INTEGER NOT NULL', 'price INTEGER NOT NULL, note TEXT')],
    safe: [migrate('ALTER TABLE orders ADD COLUMN note TEXT')],
  },
  {
    name: 'a renamed column',
    change: 'column:shop.orders.price',
    failure: /Seed \d+ fails/,
    unsafe: [
      migrate('ALTER TABLE orders RENAME COLUMN price TO amount'),
      shop('price: cents', 'amount: cents'),
      shop('row.price', 'row.amount'),
    ],
    safe: [addAmount, writeBoth, shop('row.price', 'row.amount ?? row.price')],
  },
  {
    name: 'a column whose unit changes',
    warning: 'column:shop.orders.price',
    failure: /An order has another price/,
    unsafe: [
      migrate('UPDATE orders SET price = price * 10'),
      shop('price: cents', 'price: cents * 10'),
      shop('row.price', 'Math.ceil(row.price / 10)'),
    ],
    safe: [
      migrate('ALTER TABLE orders ADD COLUMN mills INTEGER'),
      shop('price: cents', 'price: cents, mills: cents * 10'),
      shop('row.price', 'Math.ceil((row.mills ?? row.price * 10) / 10)'),
    ],
  },
  {
    name: 'a backfill that misses what old instances write after it',
    failure: /Seed \d+ fails/,
    unsafe: [
      addAmount,
      migrate('UPDATE orders SET amount = price'),
      writeBoth,
      shop('row.price', 'row.amount'),
    ],
    safe: [
      addAmount,
      migrate('UPDATE orders SET amount = price'),
      writeBoth,
      shop('row.price', 'row.amount ?? row.price'),
    ],
  },
  {
    name: 'a job whose payload changes its unit',
    failure: /The receipts and the orders differ/,
    unsafe: [
      shop('amount: cents }', 'amount: cents / 100 }'),
      shop('cents: amount', 'cents: Math.round(amount * 100)'),
    ],
    safe: [
      shop('amount: z.number()', 'amount: z.number(), euros: z.number().optional()'),
      shop('amount: cents }', 'amount: cents, euros: cents / 100 }'),
      shop('{ id, amount } }', '{ id, amount, euros = amount / 100 } }'),
      shop('cents: amount', 'cents: Math.round(euros * 100)'),
    ],
  },
  {
    name: 'a new step whose result sagas in flight lack',
    warning: 'step:shop.purchase.quote',
    safeWarning: 'step:shop.purchase.quote',
    failure: /The ledger and the orders differ/,
    unsafe: [quoteStep, confirmWith('results.quote.cents')],
    safe: [quoteStep, confirmWith('results.quote?.cents ?? input.cents')],
  },
];

/** A release that only adds: a consumer, a job and a step. None of them can run after a rollback. */
export const additiveReleaseEdits: readonly SourceTextEdit[] = [
  ['books.ts', 'tally: {', 'audit: { on: Sold, handle() {} },\ntally: {'],
  shop('const purchase', "const Thank = defineJob('thank', z.string());\nconst purchase"),
  shop('receipt: {', 'thank: { on: Thank, handle() {} },\nreceipt: {'),
  shop('3_000)', "3_000).local('thank', { run: ({ tx }) => tx.enqueue(Thank, '', { delayMs: 2_000 }) })"),
];
