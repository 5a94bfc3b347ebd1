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
  const templates = [];
  let copyCount = 0;

  beforeAll(async () => {
    const app = await startEmptyShop(async () => {
      const template = await engine.create();
      templates.push(template);
      return { ...template, remove: async () => {} };
    });
    await app.stop();
  });
  afterAll(() => Promise.all(templates.map((template) => template.remove())));

  // The services of every shop ask for their databases in the same order.
  return () => engine.copy(templates[copyCount++ % templates.length]);
}
