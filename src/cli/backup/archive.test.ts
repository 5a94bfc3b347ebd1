import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { create, entries, WriteEntry } from 'tar';
import { afterAll, expect, it } from 'vitest';
import { readBackupArchive, writeBackupArchive } from './archive.ts';
import { archiveEntryFromText } from './entries.ts';
import { verifyBackupArchive } from './verify.ts';

const folder = mkdtempSync(join(tmpdir(), 'holdfast-archive-'));
const file = join(folder, 'a.tgz');
afterAll(() => rmSync(folder, { recursive: true }));

const manifest = {
  kind: 'up',
  project: 'shop',
  services: ['notes'],
  createdAt: '2026-12-26T00:00:00.000Z',
  stores: ['data', 'empty'],
};

async function archiveOf(files) {
  await using handle = await open(file, 'w');
  const stored = Object.entries(files).map(([path, content]) => archiveEntryFromText(path, content));
  await writeBackupArchive(handle, manifest, (store) => Readable.from(store === 'data' ? stored : []));
  return readFileSync(file);
}

async function verify(bytes) {
  writeFileSync(file, bytes);
  await using handle = await open(file);
  return await verifyBackupArchive(handle, 'a.tgz');
}

async function contentsOf(path) {
  const found = {};
  await using handle = await open(path);
  await readBackupArchive(handle, async (store, stored) => {
    for await (const { path, body } of stored)
      found[`${store}/${path}`] = body ? await text(body) : 'folder';
  });
  return found;
}

const edited = (bytes, from, to) =>
  gzipSync(Buffer.from(gunzipSync(bytes).toString('latin1').replace(from, to), 'latin1'));

it('returns what was written, also with long and non-ASCII paths and empty files', async () => {
  const long = `${'größe/'.repeat(60)}file`;
  expect(await verify(await archiveOf({ [long]: 'one', nothing: '' }))).toEqual({
    ...manifest,
    identities: new Map(),
    hasServiceData: true,
    logs: [],
    records: new Map(),
    sqliteNames: new Set(),
    filledStores: new Set(['data']),
  });
  expect(await contentsOf(file)).toEqual({ [`data/${long}`]: 'one', 'data/nothing': '' });
});

it('reads the stored archive of version 1', async () => {
  expect(await contentsOf(join(import.meta.dirname, 'testdata/version-1.tar.gz'))).toEqual({
    'data/notes': 'folder',
    'data/notes/note.txt': 'Written by version 1.\n',
  });
});

it('refuses an archive that is cut off at any length', async () => {
  const bytes = await archiveOf({ note: randomBytes(40).toString('hex') });
  for (let length = bytes.length - 1; length >= 2; length -= length > bytes.length - 12 ? 1 : 7) {
    await expect(verify(bytes.subarray(0, length)), `${length}`).rejects.toThrow('a.tgz is truncated.');
  }
});

it('refuses a flipped bit in the compressed data', async () => {
  const bytes = await archiveOf({ note: randomBytes(200_000).toString('hex') });
  for (const position of [20, bytes.length >> 1, bytes.length - 6]) {
    const flipped = Buffer.from(bytes);
    flipped[position] ^= 4;
    await expect(verify(flipped)).rejects.toThrow(/^a\.tgz is (corrupt|not an archive)/);
  }
});

it.each([
  ['content', 'balance 10', 'balance 99'],
  ['manifest', '"shop"', '"shoe"'],
])('refuses a changed %s in valid gzip data', async (_, from, to) => {
  const bytes = edited(await archiveOf({ note: 'balance 10' }), from, to);
  await expect(verify(bytes)).rejects.toThrow('a.tgz is corrupt (its checksums do not match).');
});

it('refuses a later version of the format', async () => {
  const bytes = edited(await archiveOf({}), '"version": 1', '"version": 2');
  await expect(verify(bytes)).rejects.toThrow('has format version 2, and this Holdfast reads 1');
});

it('refuses files that are not backups', async () => {
  const other = (path) => buffer(create({ gzip: true }, [new WriteEntry({ path }, '{}')]));
  for (const bytes of ['', 'text', gzipSync('text'), await other('a.txt'), await other('manifest.json')]) {
    await expect(verify(bytes)).rejects.toThrow('a.tgz is not an archive of holdfast backup.');
  }
});

it.each([
  { path: 'data/../../escaped' },
  { path: 'data/..\\escaped' },
  { path: 'data//escaped' },
  { path: '/escaped' },
  { path: 'unlisted/file' },
  { path: 'data/link', type: 'SymbolicLink', linkpath: '..' },
  { path: 'data/link', type: 'Link', linkpath: 'manifest.json' },
])('refuses the entry %j', async (header) => {
  const all = [];
  for await (const entry of entries(await archiveOf({}))) {
    all.push(new WriteEntry({ path: entry.path }, await entry.bytes()));
  }
  all.splice(1, 0, new WriteEntry(header, ''));
  const bytes = await buffer(create({ gzip: true, preservePaths: true }, all));
  await expect(verify(bytes)).rejects.toThrow(`has the entry ${JSON.stringify(header.path)}, which is not`);
});
