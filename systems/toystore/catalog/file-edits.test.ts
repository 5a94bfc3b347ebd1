import { expect, it } from 'vitest';
import { StockLedger } from './core/ledger.ts';
import { applyFileEdits } from './file-edits.ts';
import { decodeStockLedgerEntry, encodeStockLedgerEntry } from './wire.ts';

const productsOf = (prices) =>
  Object.entries(prices).map(([name, price]) => ({ name, price, quantity: 100 }));

/** Opens a store with the first file, and starts it again with each of the others. */
async function pricesAfter([source, prices], ...laterFiles) {
  const ledger = new StockLedger();
  const enter = (entry) => ledger.enter(decodeStockLedgerEntry(encodeStockLedgerEntry(entry)));
  enter({ kind: 'opened', products: productsOf(prices), source });

  const catalog = {
    read: (pick, done) => done(pick(ledger.stock)),
    list: (products, source, done) => done(enter({ kind: 'listed', products, source })),
  };
  const warnings = [];
  const log = { info() {}, warn: ({ error }) => warnings.push(error) };
  for (const [source, prices] of laterFiles) {
    await applyFileEdits(catalog, { path: `${source}.csv`, source, read: () => productsOf(prices) }, log);
  }

  const listed = ledger.stock.holdings.map(({ product }) => [product.name, product.price]);
  return { prices: Object.fromEntries(listed), warnings };
}

const bundled = ['bundled', { Tux: 1, Uno: 2 }];
const ignored = [expect.stringMatching(/bundled\.csv does not apply.*set CATALOG_CSV/)];

it('ignores the bundled file in a store that began with its own', async () => {
  expect(await pricesAfter(['own', { Tux: 9 }], bundled)).toEqual({
    prices: { Tux: 9 },
    warnings: ignored,
  });
});

it('ignores the bundled file after an own file that changed nothing', async () => {
  const found = await pricesAfter(bundled, ['own', { Tux: 1 }], ['bundled', { Tux: 5, Pen: 3 }]);
  expect(found).toEqual({ prices: { Tux: 1, Uno: 2 }, warnings: ignored });
});

it('takes edits of the bundled file, also if they remove a toy', async () => {
  const found = await pricesAfter(bundled, ['bundled', { Tux: 5, Pen: 3 }]);
  expect(found).toEqual({ prices: { Tux: 5, Uno: 2, Pen: 3 }, warnings: [] });
});

it('a journal without a source takes the bundled file only if that lists all of its toys', async () => {
  const own = await pricesAfter([undefined, { Tux: 9, Drum: 5 }], bundled);
  expect(own).toEqual({ prices: { Tux: 9, Drum: 5 }, warnings: ignored });

  const sample = await pricesAfter([undefined, { Tux: 9 }], bundled, ['bundled', { Tux: 3 }]);
  expect(sample).toEqual({ prices: { Tux: 3, Uno: 2 }, warnings: [] });
});
