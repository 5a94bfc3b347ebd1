import type { Disk } from '../../../foundation/host/index.ts';

const name = 'forgotten';

/** `failure` is the disk's error message. */
type Outcome = (failure: string | undefined) => void;

/**
 * A file which records that this disk has lost votes or entries, and that the replica has not yet recovered
 * them from its peers (`core/recovery.ts`). It is durable before the journal is repaired, so that no crash
 * can hide the damage.
 */
export class PendingRecoveryMarkerFile {
  readonly #disk: Disk;
  readonly #folder: string;

  constructor(disk: Disk, folder: string) {
    this.#disk = disk;
    this.#folder = folder;
  }

  /** Reads whether the marker exists. If that cannot be determined, `done` gets true and a `failure`. */
  read(done: (isThere: boolean, failure?: string) => void): void {
    this.#disk.list(this.#folder, (listed) => {
      if (listed.ok) done(listed.value.includes(name));
      else if (listed.failure.kind === 'not-found') done(false);
      else done(true, listed.failure.message);
    });
  }

  write(done: Outcome): void {
    this.#disk.open(`${this.#folder}/${name}`, { create: true }, (opened) => {
      if (!opened.ok) done(opened.failure.message);
      else opened.value.close(() => this.#syncName(done));
    });
  }

  clear(done: Outcome): void {
    this.#disk.remove(`${this.#folder}/${name}`, (removed) => {
      if (removed.ok || removed.failure.kind === 'not-found') this.#syncName(done);
      else done(removed.failure.message);
    });
  }

  #syncName(done: Outcome): void {
    this.#disk.syncDirectory(this.#folder, (synced) =>
      done(synced.ok ? undefined : synced.failure.message),
    );
  }
}
