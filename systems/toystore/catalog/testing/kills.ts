import { Prng } from 'holdfast/std';
import { expect } from 'vitest';
import { CatalogProcess } from './catalog-process.ts';
import { ConcurrentCatalogBuyers } from './shoppers.ts';

const toys = { Tux: 100, Uno: 100, Clue: 40, Lego: 3 };

/** Kills the catalog `times` times during concurrent purchases, then audits its ledger. */
export async function runCatalogKillTest(times: number, seed: number): Promise<void> {
  const prng = new Prng(seed);
  // Restock often, so that the toys do not stay sold out.
  const catalog = await CatalogProcess.start({ toys, env: { RESTOCK_MS: '50' } });
  try {
    const shoppers = new ConcurrentCatalogBuyers(catalog, Object.keys(toys), prng.u32());
    for (let time = 0; time < times; time++) {
      await shoppers.moreAnswers(1 + prng.below(200));
      await catalog.kill();
      await catalog.start();
    }
    await shoppers.goHome();
    const accounts = await catalog.accounts();
    const sold = Object.fromEntries(accounts.map((each) => [each.name, each.taken - each.released]));
    expect(sold, `seed ${seed}`).toEqual(shoppers.bought);
    expect(await shoppers.changedAnswers(), `seed ${seed}`).toEqual([]);
    expect(Math.min(...accounts.map(({ left }) => left))).toBeGreaterThanOrEqual(0);
    expect(shoppers.answered).toBeGreaterThan(times * 20);
  } finally {
    await catalog.remove();
  }
}
