import { describe, expect, it } from 'vitest';
import { readCatalogEnvironment } from './environment.ts';

describe("the catalog's environment", () => {
  it('defaults to its own data folder and a restock every 10 s', () => {
    const { folder, restockMs, acceptsLoss } = readCatalogEnvironment({});
    expect([folder, restockMs, acceptsLoss]).toEqual([
      '.holdfast/data/toystore-catalog-8101',
      10_000,
      false,
    ]);
  });

  it('sets every option from its variable', () => {
    const variables = { DATA_DIR: '/d', RESTOCK_MS: '50', CATALOG_CSV: '/c.csv', ACCEPT_LOSS: 'on' };
    const said = {
      folder: '/d',
      restockMs: 50,
      productsFile: '/c.csv',
      productSource: 'own',
      acceptsLoss: true,
    };
    expect(readCatalogEnvironment(variables)).toEqual(said);
    expect(readCatalogEnvironment({ DATA_DIR: ':memory:' }).folder).toBeUndefined();
    expect(readCatalogEnvironment({ HOLDFAST_INSTANCE: 'c-1' }).folder).toBe('.holdfast/data/c-1');
  });

  it.each([
    [
      { RESTOCK_MS: 'soon' },
      'RESTOCK_MS must be a whole number of milliseconds from 10 to 86400000, not "soon".',
    ],
    [{ RESTOCK_MS: '9' }, 'RESTOCK_MS must be'],
    [{ RESTOCK_MS: '1e3' }, 'RESTOCK_MS must be'],
    [{ ACCEPT_LOSS: 'yes' }, 'ACCEPT_LOSS must be on or off, not "yes".'],
  ])('an invalid environment is refused: %j', (variables, words) => {
    expect(() => readCatalogEnvironment(variables)).toThrow(words);
  });
});
