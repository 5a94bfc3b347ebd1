import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { ProcessConnections } from '../../storage/database/index.ts';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { CoordinationTables } from './coordination-tables.ts';

const places = {
  SQLite() {
    const file = join(createFolderWith({}), 'holdfast.sqlite');
    copyFileSync(new URL('testdata/fe5d7865.sqlite', import.meta.url), file);
    return { file };
  },
  async PostgreSQL() {
    const { place, remove } = await newPostgres();
    onTestFinished(remove);
    await askPostgres(readFileSync(new URL('testdata/fe5d7865.sql', import.meta.url), 'utf8'), place.url);
    return place;
  },
};

it.each(Object.entries(places))('reads a revocation that 0.4.0 stored on %s', async (_name, makePlace) => {
  const place = await makePlace();
  const host = nodeHost({ faultsAllowed: false });
  const tables = new CoordinationTables({ place, host, connections: new ProcessConnections(place.url) });
  const store = tables.revocationStore();

  const revoked = [];
  await store.follow((...revocation) => revoked.push(revocation));
  store.close();
  await tables.close();
  expect(revoked).toEqual([['ada', 1_798_000_000_000]]);
});
