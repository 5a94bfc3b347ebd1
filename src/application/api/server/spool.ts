import { createHash } from 'node:crypto';
import { openAsBlob } from 'node:fs';
import { type FileHandle, mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { limits } from '../limits.ts';

export interface SpooledFile {
  /** The name of the form's field. */
  readonly field: string;
  readonly file: File;
  /**
   * The hash of the content. It represents the file when requests with the same idempotency key are compared,
   * so it is undefined for an operation without a key.
   */
  readonly sha256: string | undefined;
}

interface Description {
  readonly field: string;
  readonly name: string;
  readonly type: string;
}

/** Holds the files of one request: in memory while they are small, and otherwise in a temporary folder. */
export class FormFileSpool {
  readonly #hashesFiles: boolean;
  #memoryBytes = 0;
  #fileCount = 0;
  #folder: Promise<string> | undefined;

  constructor({ hashesFiles }: { readonly hashesFiles: boolean }) {
    this.#hashesFiles = hashesFiles;
  }

  async add(
    { field, name, type }: Description,
    chunks: AsyncIterable<Buffer<ArrayBuffer>>,
  ): Promise<SpooledFile> {
    const hash = this.#hashesFiles ? createHash('sha256') : undefined;
    const held: Buffer<ArrayBuffer>[] = [];
    let disk: { path: string; handle: FileHandle } | undefined;

    try {
      for await (const chunk of chunks) {
        hash?.update(chunk);

        const fitsInMemory = this.#memoryBytes + chunk.length <= limits.formMemoryBytesMax;
        if (disk === undefined && fitsInMemory) {
          this.#memoryBytes += chunk.length;
          held.push(chunk);
          continue;
        }

        disk ??= await this.#createFile();
        await disk.handle.writeFile(chunk);
      }
    } finally {
      await disk?.handle.close();
    }

    const parts = disk === undefined ? held : [...held, await openAsBlob(disk.path)];
    return { field, file: new File(parts, name, { type }), sha256: hash?.digest('hex') };
  }

  /** Deletes the temporary folder. Files that were written to it cannot be read afterwards. */
  async dispose(): Promise<void> {
    const folder = await this.#folder?.catch(() => undefined);
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }

  async #createFile(): Promise<{ path: string; handle: FileHandle }> {
    this.#folder ??= mkdtemp(join(tmpdir(), 'holdfast-form-'));
    const path = join(await this.#folder, String(this.#fileCount++));
    return { path, handle: await open(path, 'wx', 0o600) };
  }
}
