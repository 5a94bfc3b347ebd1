import { readFile } from 'node:fs/promises';
import { askPostgres, newPostgres } from 'holdfast/database/testing/postgres';
import { it, onTestFinished } from 'vitest';
import { expectReleasedDataToCarryOn } from './testing/released-data.ts';

it('carries on the appointments, sagas, reminder and warehouse of 0.4.0 on PostgreSQL', async () => {
  const database = await newPostgres();
  onTestFinished(() => database.remove());

  await expectReleasedDataToCarryOn('postgres', async (folder) => {
    await askPostgres(await readFile(`${folder}/database.sql`, 'utf8'), database.place.url);
    return database.place.url;
  });
}, 120_000);
