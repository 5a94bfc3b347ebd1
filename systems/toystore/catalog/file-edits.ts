import { HoldfastError } from 'holdfast/std';
import type { Logger } from 'holdfast/telemetry';
import type { Catalog } from './catalog.ts';
import type { Product } from './core/entries.ts';
import { limits } from './limits.ts';

export interface ProductsFile {
  readonly path: string;
  /** Throws a `HoldfastError` if the file is missing or invalid. */
  readonly read: () => readonly Product[];
}

/**
 * Takes new toys and changed prices from the file, and logs them. The stock stays, and so do the toys that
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
  const known = await new Promise<readonly Product[]>((resolve) => {
    catalog.read((stock) => stock.holdings, resolve);
  });
  const oldPrices = new Map(known.map(({ name, price }) => [name, price]));
  const changed = file.read().filter(({ name, price }) => oldPrices.get(name) !== price);
  if (changed.length === 0) return;

  const total = known.length + changed.filter(({ name }) => !oldPrices.has(name)).length;
  if (total > limits.productsMax) {
    const text = `With ${file.path} it would have ${total} toys; ${limits.productsMax} are possible.`;
    throw new HoldfastError('invalid_argument', text);
  }

  const failure = await new Promise((resolve) => catalog.list(changed, resolve));
  if (failure !== undefined) {
    const text = `The disk is full or slow, so the edits of ${file.path} may need another start.`;
    throw new HoldfastError('unavailable', text);
  }

  for (const { name: toy, price, quantity } of changed) {
    const oldPrice = oldPrices.get(toy);
    if (oldPrice === undefined) log.info('toy added', { toy, price, quantity, file: file.path });
    else log.info('price changed', { toy, from: oldPrice, to: price, file: file.path });
  }
}
