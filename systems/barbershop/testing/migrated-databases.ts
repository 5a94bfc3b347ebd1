import { copyFile } from 'node:fs/promises';
import { newSqlite } from 'holdfast/testing';
import { afterAll, beforeAll } from 'vitest';
import { startEmptyShop } from './managed-shop.ts';

async function copySqlite(template) {
  const copy = await newSqlite();
  await copyFile(template.place.file, copy.place.file);
  return copy;
}

export const sqliteEngine = { create: newSqlite, copy: copySqlite };

/**
 * Migrates the databases of one shop for the enclosing suite, and returns a function for `startManagedShop`
 * that copies them, which needs much less CPU. Tests of migrations and upgrades use empty databases instead.
 */
export function migratedDatabasesOn(engine) {
  /** In the order in which the services ask for them, which is the same in every shop. */
  const templates = [];
  let copyCount = 0;

  beforeAll(async () => {
    const app = await startEmptyShop(async () => {
      const template = engine.create();
      templates.push(template);
      return { ...(await template), remove: async () => {} };
    });
    await app.stop();
  });
  afterAll(() => Promise.all(templates.map(async (template) => (await template).remove())));

  return async () => engine.copy(await templates[copyCount++ % templates.length]);
}
