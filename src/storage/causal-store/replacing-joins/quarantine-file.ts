import type { Disk, Host } from '../../../foundation/host/index.ts';
import type { QuarantinedWrites } from './quarantine.ts';

/** The interval between attempts to write the file. */
const retryMs = 5_000;

export interface QuarantineSaving {
  readonly host: Host;
  readonly folder: string;
  /** Whether the store has been closed, which ends the attempts. */
  readonly isClosed: () => boolean;
  readonly onFirstFailure: (message: string) => void;
  readonly onSaved: () => void;
}

/** Retries until the file is written. Meanwhile the journal, which also has the writes, is not compacted. */
export function saveQuarantine(
  quarantine: QuarantinedWrites,
  saving: QuarantineSaving,
  isRetry = false,
): void {
  const { host, folder, isClosed, onFirstFailure, onSaved } = saving;
  writeQuarantineFile(host.disk, folder, quarantine, (failure) => {
    if (failure === undefined) return onSaved();

    if (!isRetry) onFirstFailure(failure);
    host.clock.setTimer(retryMs, () => {
      if (!isClosed()) saveQuarantine(quarantine, saving, true);
    });
  });
}

/**
 * Writes the quarantined writes to `quarantine-<incarnation>.jsonl`, a line of JSON for each write, and syncs
 * the file. The name and content are deterministic, so writing it again after a crash changes nothing.
 */
function writeQuarantineFile(
  disk: Disk,
  folder: string,
  { origin, writes }: QuarantinedWrites,
  done: (failure: string | undefined) => void,
): void {
  const text = writes.map((write) => `${JSON.stringify(write)}\n`).join('');
  disk.open(`${folder}/quarantine-${origin}.jsonl`, { create: true }, (opened) => {
    if (!opened.ok) {
      done(opened.failure.message);
      return;
    }
    const file = opened.value;
    const finish = (failure: string | undefined): void => file.close(() => done(failure));
    file.write(0, Buffer.from(text), (written) => {
      if (!written.ok) finish(written.failure.message);
      else
        file.sync((synced) => {
          if (!synced.ok) finish(synced.failure.message);
          else disk.syncDirectory(folder, (named) => finish(named.ok ? undefined : named.failure.message));
        });
    });
  });
}
