import { isDeepStrictEqual } from 'node:util';
import { HoldfastError } from 'holdfast/std';
import type { Logger } from 'holdfast/telemetry';
import type { Product } from '../product.ts';
import type { Catalog } from './catalog.ts';
import type { ProductSource } from './core/entries.ts';
import type { Stock } from './core/stock.ts';
import { limits } from './limits.ts';

export interface ProductsFile {
  readonly path: string;
  readonly source: ProductSource;
  /** Throws a `HoldfastError` if the file is missing or invalid. */
  readonly read: () => readonly Product[];
}

/**
 * Takes new toys and changed fields from the file, and logs them. The stock stays, and so do the toys that
 * the file no longer has. A file that cannot be used only causes a warning, because the store can sell
 * without it.
 */
export async function applyFileEdits(catalog: Catalog, file: ProductsFile, log: Logger): Promise<void> {
  try {
    await listChangedProducts(catalog, file, log);
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    log.warn({ error: `The catalog starts with the toys and prices that it had. ${error.message}` });
  }
}

async function listChangedProducts(catalog: Catalog, file: ProductsFile, log: Logger): Promise<void> {
  const stock = await new Promise<Stock>((resolve) => catalog.read((visible) => visible, resolve));
  if (file.source === 'bundled') assertTakesBundledFile(stock, file);

  const known = new Map(stock.holdings.map(({ product }) => [product.name, product]));
  const changed = file.read().filter((product) => isNewOrEdited(product, known.get(product.name)));
  if (changed.length === 0 && stock.source === file.source) return;

  const total = known.size + changed.filter(({ name }) => !known.has(name)).length;
  if (total > limits.productsMax) {
    const text = `With ${file.path} it would have ${total} toys; ${limits.productsMax} are possible.`;
    throw new HoldfastError('invalid_argument', text);
  }

  const failure = await new Promise((resolve) => catalog.list(changed, file.source, resolve));
  if (failure !== undefined) {
    const text = `The disk is full or slow, so the edits of ${file.path} may need another start.`;
    throw new HoldfastError('unavailable', text);
  }

  for (const product of changed) logEdit(log, product, known.get(product.name), file.path);
}

/**
 * The sample toys must not get into a shop that has its own. A journal that does not say where its toys came
 * from is such a shop, unless the bundled file lists all of them.
 */
function assertTakesBundledFile(stock: Stock, file: ProductsFile): void {
  if (stock.source === 'bundled') return;

  const advice = 'To edit the toys, set CATALOG_CSV to a file of your own.';
  if (stock.source === 'own') {
    const text = `They come from its own file, so ${file.path} does not apply. ${advice}`;
    throw new HoldfastError('failed_precondition', text);
  }

  const bundledNames = new Set(file.read().map(({ name }) => name));
  const unlisted = stock.holdings.find(({ product }) => !bundledNames.has(product.name));
  if (unlisted !== undefined) {
    const text = `${file.path} does not apply, because it lacks ${unlisted.product.name}. ${advice}`;
    throw new HoldfastError('failed_precondition', text);
  }
}

function isNewOrEdited(product: Product, known: Product | undefined): boolean {
  return known === undefined || !isDeepStrictEqual({ ...product, quantity: known.quantity }, known);
}

function logEdit(log: Logger, product: Product, known: Product | undefined, file: string): void {
  const { name: toy, price, quantity } = product;
  if (known === undefined) log.info('toy added', { toy, price, quantity, file });
  else if (known.price !== price) log.info('price changed', { toy, from: known.price, to: price, file });
  else log.info('toy changed', { toy, file });
}
