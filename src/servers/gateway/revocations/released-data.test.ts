// 0.11.0 wrote this data folder. Never rewrite it. The gateway has revoked ada's tokens, and `notes` has one
// row. The file of `drafts` was deleted, and its empty place was accepted.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { defineService, startService } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { ownRevocationStore } from './own-database.ts';

const host = nodeHost({ faultsAllowed: false });

async function releasedFolder() {
  const folder = createFolderWith({});
  await extract({
    file: join(import.meta.dirname, 'testdata/0.11.0.tgz'),
    cwd: folder,
    preserveOwner: false,
  });
  return folder;
}

async function startIn(folder, definition) {
  const env = {
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    HOLDFAST_DATA_FOLDER: folder,
    DATA_DIR: join(folder, 'data', definition.name),
  };
  const service = await startService(defineService(definition), { host, env });
  onTestFinished(() => service.drain(100));
  return service;
}

async function notesOf(folder, name) {
  const { address } = await startIn(folder, {
    name,
    database: { migrations: ['CREATE TABLE notes (text TEXT)'] },
    http: (app, { database }) =>
      void app.get('/', () => database.selectFrom('notes').selectAll().execute()),
  });
  return (await fetch(address)).json();
}

it('reads the revocations that a gateway of 0.11.0 stored', async () => {
  const revocations = [];

  await startIn(await releasedFolder(), {
    name: 'gateway',
    http: (app, context) => ownRevocationStore(app, context).follow((...each) => revocations.push(each)),
  });

  expect(revocations).toEqual([['ada', 1_799_000_000_000]]);
});

it('opens a place that 0.11.0 recorded, and begins empty in one that it accepted', async () => {
  const folder = await releasedFolder();

  expect(await notesOf(folder, 'notes')).toEqual([{ text: 'Buy tea' }]);
  expect(await notesOf(folder, 'drafts')).toEqual([]);
});

it('refuses to begin empty in a place that 0.11.0 recorded and did not accept', async () => {
  const folder = await releasedFolder();
  rmSync(join(folder, 'data/notes'), { recursive: true });

  await expect(notesOf(folder, 'notes')).rejects.toThrow('that file is gone');
});
