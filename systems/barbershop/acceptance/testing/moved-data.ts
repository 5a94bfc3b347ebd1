import { newPostgres } from 'holdfast/database/testing/postgres';
import { serve } from 'holdfast/serve';
import { expect, onTestFinished } from 'vitest';
import barbershop from '../../system.ts';

/** Opens the shop's SQLite data once, copies it, and returns the URL of the copy. */
export async function openAndCopy(shop, env) {
  await (await serve({ systems: [barbershop] }, { dataFolder: shop.folder, env })).stop();

  const database = await newPostgres();
  onTestFinished(() => database.remove());
  const { code, text } = await shop.run(['db', 'copy', '--yes'], database.env);
  expect(code, text).toBe(0);
  return database.place.url;
}
