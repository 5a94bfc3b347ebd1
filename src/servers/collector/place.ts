import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ServiceContext } from '../../application/service/index.ts';
import type { Disk, DiskLock, DiskOutcome } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { makeOwnerOnlyFolder } from './store/folder.ts';

/** A telemetry folder that this collector holds exclusively. */
export interface LockedTelemetryFolder {
  readonly folder: string;
  /** Releases the folder. Call it after the last write. */
  leave(): Promise<void>;
}

/**
 * Without a data folder, telemetry is deleted at shutdown, which suits a trial run. Throws
 * `failed_precondition` if another collector holds the folder.
 */
export async function lockTelemetryFolder({
  env,
  host,
  log,
}: ServiceContext): Promise<LockedTelemetryFolder> {
  if (env.dataFolder !== undefined) {
    const folder = env.dataFolder;
    // The folder must exist before its size is queried, and the threads take a moment to start.
    makeOwnerOnlyFolder(folder);
    const lock = await lockFolder(host.disk, folder);
    return { folder, leave: () => new Promise((resolve) => lock.release(() => resolve())) };
  }
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-collector-'));
  log.warn({ error: 'HOLDFAST_DATA is not set: telemetry is deleted when the collector stops.', folder });
  return { folder, leave: async () => rmSync(folder, { recursive: true, force: true }) };
}

/**
 * Two collectors in one folder would each use the whole disk budget, and delete data that the other needs.
 */
async function lockFolder(disk: Disk, folder: string): Promise<DiskLock> {
  const outcome = await new Promise<DiskOutcome<DiskLock>>((resolve) => {
    disk.lock(path.join(folder, 'lock'), resolve);
  });
  if (outcome.ok) return outcome.value;
  const { kind, message } = outcome.failure;
  const advice = 'Stop that one, or set HOLDFAST_DATA to another folder.';
  const text =
    kind === 'in-use'
      ? `Another collector keeps its telemetry in ${folder}. ${advice}`
      : `Telemetry cannot be kept in ${folder}: ${message}`;
  throw new HoldfastError('failed_precondition', text);
}
