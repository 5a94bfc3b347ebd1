import { crc32 } from 'node:zlib';
import type { Disk, DiskFile, DiskOutcome } from '../../../foundation/host/index.ts';
import type { RecoveryTarget } from '../core/events.ts';
import { limits } from '../limits.ts';
import { decodeRecoveryTarget, encodeRecoveryTarget } from '../records.ts';

const name = 'forgotten';
const checksumBytes = 4;

/** `failure` is the disk's error message. */
type Outcome = (failure: string | undefined) => void;

export type RecoveryMarker =
  | { readonly kind: 'absent' }
  | { readonly kind: 'present'; readonly target: RecoveryTarget | undefined }
  | { readonly kind: 'unreadable'; readonly failure: string };

/**
 * A file which records that this disk has lost votes or entries, and that the replica has not yet recovered
 * them from its peers (`core/additions/recovery.ts`). It is durable before the journal is repaired, so that
 * no crash can hide the damage.
 *
 * It is empty until the peers have responded, and then holds a CRC-32 and the recovery's target. 0.8.0 and
 * earlier leave it empty, and ignore its contents.
 */
export class PendingRecoveryMarkerFile {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #path: string;

  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#folder = folder;
    this.#path = `${folder}/${name}`;
  }

  read(done: (marker: RecoveryMarker) => void): void {
    this.#disk.list(this.#folder, (listed) => {
      if (listed.ok && listed.value.includes(name)) this.#readTarget(done);
      else if (listed.ok || listed.failure.kind === 'not-found') done({ kind: 'absent' });
      else done({ kind: 'unreadable', failure: listed.failure.message });
    });
  }

  /** Without a target, one that is stored already is kept. */
  write(target: RecoveryTarget | undefined, done: Outcome): void {
    if (target !== undefined) {
      this.#replace(withChecksum(encodeRecoveryTarget(target)), done);
      return;
    }

    this.#disk.open(this.#path, { create: true }, (opened) => {
      if (!opened.ok) done(opened.failure.message);
      else opened.value.close(() => this.#syncName(done));
    });
  }

  clear(done: Outcome): void {
    this.#disk.remove(this.#path, (removed) => {
      if (removed.ok || removed.failure.kind === 'not-found') this.#syncName(done);
      else done(removed.failure.message);
    });
  }

  #readTarget(done: (marker: RecoveryMarker) => void): void {
    this.#disk.open(this.#path, { create: false }, (opened) => {
      if (!opened.ok) {
        done({ kind: 'unreadable', failure: opened.failure.message });
        return;
      }

      const file = opened.value;
      file.read(0, limits.recoveryMarkerBytesMax, (read) =>
        file.close(() => {
          if (read.ok) done({ kind: 'present', target: targetIn(Buffer.from(read.value)) });
          else done({ kind: 'unreadable', failure: read.failure.message });
        }),
      );
    });
  }

  /** Writes another file and renames it, so that a crash leaves the old target or the new one. */
  #replace(bytes: Uint8Array, done: Outcome): void {
    const draft = `${this.#path}.new`;
    const rename = (): void =>
      this.#disk.rename(draft, this.#path, (renamed) => {
        if (renamed.ok) this.#syncName(done);
        else done(renamed.failure.message);
      });

    this.#disk.open(draft, { create: true }, (opened) => {
      if (!opened.ok) {
        done(opened.failure.message);
        return;
      }

      const file = opened.value;
      overwrite(file, bytes, (written) =>
        file.close(() => (written.ok ? rename() : done(written.failure.message))),
      );
    });
  }

  #syncName(done: Outcome): void {
    this.#disk.syncDirectory(this.#folder, (synced) =>
      done(synced.ok ? undefined : synced.failure.message),
    );
  }
}

function overwrite(file: DiskFile, bytes: Uint8Array, done: (outcome: DiskOutcome<void>) => void): void {
  const write = (): void =>
    file.write(0, bytes, (written) => (written.ok ? file.sync(done) : done(written)));
  file.truncate(0, (emptied) => (emptied.ok ? write() : done(emptied)));
}

function withChecksum(bytes: Uint8Array): Uint8Array {
  const checksum = Buffer.alloc(checksumBytes);
  checksum.writeUInt32LE(crc32(bytes));
  return Buffer.concat([checksum, bytes]);
}

/** A corrupt marker counts as an empty one. */
function targetIn(contents: Buffer): RecoveryTarget | undefined {
  const bytes = contents.subarray(checksumBytes);
  const isIntact = bytes.length > 0 && contents.readUInt32LE() === crc32(bytes);
  return isIntact ? decodeRecoveryTarget(bytes) : undefined;
}
