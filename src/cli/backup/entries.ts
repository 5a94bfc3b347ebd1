import { Readable } from 'node:stream';
import { create, type ReadEntry, WriteEntry } from 'tar';

/** A file or a folder on its way into or out of an archive. Its body is read before the next entry is. */
export interface ArchiveEntry {
  /** Relative, with slashes between its parts and none at the end. */
  readonly path: string;
  readonly mode: number;
  readonly size: number;
  /** Undefined for a folder. */
  readonly body: AsyncIterable<Uint8Array> | undefined;
}

export function archiveEntryFromText(path: string, text: string): ArchiveEntry {
  const bytes = Buffer.from(text);
  return { path, mode: 0o600, size: bytes.length, body: Readable.from([bytes]) };
}

/** Returns undefined for anything but a file or a folder. */
export function archiveEntryOf(entry: ReadEntry, path: string): ArchiveEntry | undefined {
  const mode = (entry.mode ?? 0o700) & 0o777;
  if (entry.type === 'Directory') return { path: path.replace(/\/$/, ''), mode, size: 0, body: undefined };
  return entry.type === 'File' ? { path, mode, size: entry.size, body: entry.body } : undefined;
}

/** Returns the bytes of a tar file. */
export function tarBytesOf(entries: AsyncIterable<ArchiveEntry>): AsyncIterable<Uint8Array> {
  const mtime = new Date();
  async function* converted(): AsyncIterable<WriteEntry> {
    for await (const { path, mode, size, body } of entries) {
      yield body === undefined
        ? new WriteEntry({ path: `${path}/`, type: 'Directory', mode, mtime })
        : new WriteEntry({ path, mode, size, mtime }, body);
    }
  }
  return create({ strict: true }, [converted()]);
}
