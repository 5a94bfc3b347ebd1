import { join, resolve } from 'node:path';
import { parseEnvironment, readVariables, type Variables, variable } from 'holdfast/service';
import type { ProductSource } from './core/entries.ts';
import { limits } from './limits.ts';

const bundledFile = join(import.meta.dirname, 'catalog.csv');

const schema = {
  CATALOG_CSV: variable.text().default(bundledFile),
  RESTOCK_MS: variable
    .integer(limits.restockMsMin, limits.restockMsMax, 'milliseconds')
    .default(limits.restockMs),
  ACCEPT_LOSS: variable.oneOf('on', 'off').default('off'),
};

export interface CatalogEnvironment {
  /** The data folder. If undefined, nothing is persisted. */
  readonly folder: string | undefined;
  /** The CSV file of the products. */
  readonly productsFile: string;
  readonly productSource: ProductSource;
  readonly restockMs: number;
  /** Whether to start from a journal that has lost acknowledged records. */
  readonly acceptsLoss: boolean;
}

export function readCatalogEnvironment(variables: Variables): CatalogEnvironment {
  const env = readVariables(schema, variables);
  const { dataFolder, instance, port = limits.port } = parseEnvironment(variables);
  const ownFolder = join('.holdfast', 'data', instance ?? `toystore-catalog-${port}`);
  return {
    folder: dataFolder === ':memory:' ? undefined : (dataFolder ?? ownFolder),
    productsFile: env.CATALOG_CSV,
    productSource: resolve(env.CATALOG_CSV) === bundledFile ? 'bundled' : 'own',
    restockMs: env.RESTOCK_MS,
    acceptsLoss: env.ACCEPT_LOSS === 'on',
  };
}
