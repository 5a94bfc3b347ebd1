// The format of a backup, version 1: a gzipped tar file with these entries, in this order.
//
//   manifest.json     what the archive is, and the names of its stores
//   <store>/<path>    the files and folders of each store, one store after the other; no links
//   postgresql/<n>.*  for each database at a DATABASE_URL, its table of contents and its dump
//   checksums.json    a SHA-256 of the manifest, and for each store one of its paths, modes and contents
//
// The checksums come last so that the archive is written in one pass, with constant memory.

import { createHash, type Hash } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { createGunzip, createGzip } from 'node:zlib';
import { entries, type ReadEntry } from 'tar';
import * as z from 'zod';
import type { StoredDatabaseRecord } from '../../storage/data-folder/index.ts';
import { limits } from '../limits.ts';
import { type ArchiveEntry, archiveEntryFromText, archiveEntryOf, tarBytesOf } from './entries.ts';

const version = 1;
const format = 'holdfast-backup';
const manifestPath = 'manifest.json';
const checksumsPath = 'checksums.json';

/** The store of the dumps. It is the last one. */
export const dumpStore = 'postgresql';

export const dumpEntryNamesOf = (index: number): { contents: string; dump: string } => ({
  contents: `${index + 1}.contents`,
  dump: `${index + 1}.dump`,
});

/** It has no URL, so that a restore cannot write to a server that it was not given. */
const dumpedDatabase = z.object({
  name: z.string(),
  services: z.array(z.string()),
  tableCount: z.int(),
});

export type DumpedDatabase = z.infer<typeof dumpedDatabase>;

const versioned = z.object({ format: z.literal(format), version: z.int() });
const schema = z.object({
  kind: z.enum(['up', 'compose']),
  /**
   * The project's name: the name in package.json, if any, for a backup of `holdfast up`, or else the name of
   * the Compose project.
   */
  project: z.string().nullable(),
  services: z.array(z.string()),
  createdAt: z.iso.datetime(),
  stores: z.array(z.string().regex(/^\w[\w-]*$/)),
  /** The records in the data folder's `places`, which is no store. */
  places: z.record(z.string().regex(/^\w[\w-]*$/), z.custom<StoredDatabaseRecord>()).optional(),
  /** The databases in the store of the dumps, in its order. */
  databases: z.array(dumpedDatabase).optional(),
});

export type BackupManifest = z.infer<typeof schema>;

/**
 * Consumes the entries of one store (a top-level folder of the archive). Their paths are relative to that
 * folder.
 */
export type BackupStoreReader = (store: string, entries: AsyncIterable<ArchiveEntry>) => Promise<void>;

/** The caller syncs the file. */
export async function writeBackupArchive(
  file: FileHandle,
  manifest: BackupManifest,
  entriesOf: (store: string) => AsyncIterable<ArchiveEntry>,
): Promise<void> {
  let hasReachedDumps = false;

  async function* all(): AsyncIterable<ArchiveEntry> {
    const text = `${JSON.stringify({ format, version, ...manifest }, null, 2)}\n`;
    const checksums = { [manifestPath]: sha256(text) } as Record<string, string>;
    yield archiveEntryFromText(manifestPath, text);
    for (const store of manifest.stores) {
      hasReachedDumps ||= store === dumpStore;
      const hash = createHash('sha256');
      for await (const entry of entriesOf(store)) {
        yield { ...hashed(entry, hash), path: `${store}/${entry.path}` };
      }
      checksums[store] = hash.digest('hex');
    }
    yield archiveEntryFromText(checksumsPath, `${JSON.stringify(checksums, null, 2)}\n`);
  }

  const bytes = tarBytesOf(all())[Symbol.asyncIterator]();
  async function* bytesUntil(isDone: () => boolean): AsyncIterable<Uint8Array> {
    while (!isDone()) {
      const { done, value } = await bytes.next();
      if (done) return;
      yield value;
    }
  }
  // A gzip file may have several members, which are read as one stream.
  const writeMember = (level: number, isDone: () => boolean): Promise<void> => {
    const gzip = createGzip({ level, chunkSize: limits.archiveChunkBytes });
    return file.writeFile(pipeline(Readable.from(bytesUntil(isDone)), gzip, () => {}));
  };

  // Fast compression is used, because the services may be stopped meanwhile. A dump is compressed already.
  await writeMember(1, () => hasReachedDumps);
  if (hasReachedDumps) await writeMember(0, () => false);
}

/** An invalid archive. The message continues a sentence that begins with the archive's name. */
export class ArchiveRefusal extends Error {}

/**
 * Passes each store (a top-level folder of the archive) to `read`. It throws only when it reaches a corrupt
 * part, so verify the archive first.
 */
export async function readBackupArchive(
  file: FileHandle,
  read: BackupStoreReader,
): Promise<BackupManifest> {
  const { buffer: magic } = await file.read(Buffer.alloc(2), 0, 2, 0);
  if (magic.toString('hex') !== '1f8b') throw foreign();

  const bytes = pipeline(chunksOf(file), createGunzip({ chunkSize: limits.archiveChunkBytes }), () => {});
  const reader = entries(bytes.iterator({ destroyOnReturn: false }), { strict: true });
  let { value: next } = await reader.next().catch((error) => {
    throw bytes.errored ? error : foreign();
  });

  const text = await textOf(next, manifestPath);
  const manifest = parseManifest(text);
  const checksums = { [manifestPath]: sha256(text ?? '') } as Record<string, string>;
  next = (await reader.next()).value;

  async function* storeEntries(prefix: string, hash: Hash): AsyncIterable<ArchiveEntry> {
    for (; next?.path.startsWith(prefix); next = (await reader.next()).value) {
      const entry = archiveEntryOf(next, next.path.slice(prefix.length));
      if (entry === undefined || !isInside(entry.path)) throw unsafe(next);
      yield hashed(entry, hash);
    }
  }

  for (const store of manifest.stores) {
    const hash = createHash('sha256');
    await read(store, storeEntries(`${store}/`, hash));
    checksums[store] = hash.digest('hex');
  }

  if (next === undefined) throw new ArchiveRefusal('is truncated');
  const recorded = await textOf(next, checksumsPath);
  if (recorded === undefined) throw unsafe(next);
  if (!isDeepStrictEqual(JSON.parse(recorded), checksums)) throw new Error('its checksums do not match');

  next = (await reader.next()).value;
  if (next !== undefined) throw unsafe(next);
  // Reads to the end, so that gzip verifies its checksum and length, which follow the tar data.
  for await (const _ of bytes);
  return manifest;
}

function parseManifest(text: string | undefined): BackupManifest {
  const json: unknown = JSON.parse(text ?? 'null');
  const found = versioned.safeParse(json).data?.version;
  if (found === undefined) throw foreign();
  if (found !== version) {
    throw new ArchiveRefusal(
      `has format version ${found}, and this Holdfast reads ${version}: use a newer one`,
    );
  }
  const manifest = schema.safeParse(json).data;
  if (manifest === undefined) throw new Error('its manifest is invalid');
  return manifest;
}

const foreign = (): ArchiveRefusal => new ArchiveRefusal('is not an archive of holdfast backup');

const unsafe = ({ path }: ReadEntry): ArchiveRefusal =>
  new ArchiveRefusal(
    `has the entry ${JSON.stringify(path)}, which is not a file or folder inside its stores`,
  );

const isInside = (path: string): boolean =>
  path.split(/[/\\]/).every((part) => !['', '.', '..'].includes(part));

const textOf = async (entry: ReadEntry | undefined, path: string): Promise<string | undefined> =>
  entry?.path === path && entry.size <= limits.manifestBytesMax ? entry.text() : undefined;

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

function hashed(entry: ArchiveEntry, hash: Hash): ArchiveEntry {
  const { path, mode, size, body } = entry;
  hash.update(JSON.stringify([path, mode, body === undefined ? null : size]));
  async function* passed(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
  }
  return { ...entry, body: body && passed(body) };
}

/**
 * Reads a file in chunks. A read stream would close the file when destroyed, and a restore reads it twice.
 */
async function* chunksOf(file: FileHandle): AsyncIterable<Uint8Array> {
  for (let position = 0; ;) {
    const buffer = Buffer.allocUnsafe(limits.archiveChunkBytes);
    const { bytesRead } = await file.read({ buffer, position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
