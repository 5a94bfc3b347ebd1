import { linkSync, readFileSync, renameSync, rmSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { limits } from '../../limits.ts';
import { isProcessRunning } from './processes.ts';

/**
 * `up.json` records which `up` owns a data folder, and how to reach it. It is created exclusively, so only
 * one of two concurrent starts gets the folder. A killed `up` leaves it behind, and the next may replace it.
 * A running `up` rewrites it if it is removed or corrupted, and a reader that cannot parse it waits for that.
 */
export interface SupervisorPidRecord {
  /** Random, new at every `up`. */
  readonly id: string;
  readonly pid: number;
  /** Distinguishes the process from a later one with the same pid. Undefined where it is not available. */
  readonly startTicks?: string | undefined;
  /** Port of the control server; undefined for the moment until it listens. */
  readonly port?: number | undefined;
  readonly startedAt: string;
  readonly config: string;
  /** The variables with the paths of its certificates, which other commands use too. */
  readonly tls?: Readonly<Record<string, string>> | undefined;
}

export type DataFolderClaimResult =
  /** `replaced` is the record of a killed `up`, whose processes may still be exiting. */
  | { readonly ok: true; readonly replaced: SupervisorPidRecord | undefined }
  | { readonly ok: false; readonly holder: SupervisorPidRecord };

export type PidFileReadResult =
  | { readonly kind: 'record'; readonly record: SupervisorPidRecord }
  | { readonly kind: 'none' }
  | { readonly kind: 'unreadable'; readonly error: unknown };

export const supervisorPidFilePath = (folder: string): string => join(folder, 'up.json');

export function readSupervisorPidFile(folder: string): PidFileReadResult {
  return parse(supervisorPidFilePath(folder));
}

export function isSupervisorAlive({ pid, startTicks }: SupervisorPidRecord): boolean {
  return isProcessRunning(pid, startTicks);
}

/**
 * Throws the file system's error if the record cannot be written or replaced. `responds` checks whether the
 * control server of a record whose process is alive responds.
 */
export async function claimDataFolder(
  folder: string,
  record: SupervisorPidRecord,
  responds: (holder: SupervisorPidRecord) => Promise<boolean>,
): Promise<DataFolderClaimResult> {
  const startedMs = performance.now();
  let replaced: SupervisorPidRecord | undefined;
  // Each iteration claims the folder, finds a live owner, waits for a corrupt record, or removes a stale one.
  for (;;) {
    if (place(folder, record, tryLink)) return { ok: true, replaced };
    const found = readSupervisorPidFile(folder);
    const holder = found.kind === 'record' ? found.record : undefined;
    if (holder !== undefined && isSupervisorAlive(holder) && (await responds(holder)))
      return { ok: false, holder };
    if (found.kind === 'unreadable') {
      // A file system error, which has a code, is thrown. A parse error is retried, because the running `up`
      // repairs the file.
      if (codeOf(found.error) !== undefined) throw found.error;
      if (performance.now() - startedMs < limits.recordHealMaxMs) {
        await setTimeout(limits.portPollMs);
        continue;
      }
    }
    if (setAside(folder, holder?.id, record.id)) replaced = holder;
  }
}

/**
 * Writes the owner's record unless it is already there. Returns false, and leaves the file alone, if another
 * `up` now owns the folder.
 */
export function writeSupervisorPidFile(folder: string, record: SupervisorPidRecord): boolean {
  const found = readSupervisorPidFile(folder);
  if (found.kind === 'none') return place(folder, record, tryLink);
  if (found.kind === 'record') {
    if (found.record.id !== record.id) return false;
    if (text(found.record) === text(record)) return true;
  }
  place(folder, record, renameSync);
  return true;
}

/**
 * Rewrites the pid file `up.json` whenever it is removed or corrupted, until the returned function is called.
 */
export function maintainSupervisorPidFile(folder: string, record: SupervisorPidRecord): () => void {
  const timer = setInterval(() => {
    try {
      writeSupervisorPidFile(folder, record);
    } catch {
      // The write is retried. Until then, other commands report that `up` does not respond.
    }
  }, limits.recordCheckMs);
  timer.unref();
  return () => clearInterval(timer);
}

/** Releases the folder, if this `up` still owns it. */
export function releaseDataFolder(folder: string, id: string): void {
  const found = readSupervisorPidFile(folder);
  if (found.kind !== 'record' || found.record.id !== id) return;
  try {
    unlinkSync(supervisorPidFilePath(folder));
  } catch {
    // A failure is harmless, because the next `up` detects that this process has exited.
  }
}

/**
 * Removes the pid file of the dead `up` with id `deadId`. If another `up` has replaced the file meanwhile,
 * that newer file is restored.
 */
function setAside(folder: string, deadId: string | undefined, ownId: string): boolean {
  const aside = `${supervisorPidFilePath(folder)}.${ownId}.dead`;
  try {
    renameSync(supervisorPidFilePath(folder), aside);
  } catch (error) {
    // Another `up` removed the record first.
    if (codeOf(error) === 'ENOENT') return false;
    throw error;
  }
  const moved = parse(aside);
  const removed = (moved.kind === 'record' ? moved.record.id : undefined) === deadId;
  if (!removed) tryLink(aside, supervisorPidFilePath(folder));
  unlinkSync(aside);
  return removed;
}

/** Writes a temporary file and renames or links it into place, so that no reader sees a partial record. */
function place<T>(
  folder: string,
  record: SupervisorPidRecord,
  move: (draft: string, file: string) => T,
): T {
  const draft = `${supervisorPidFilePath(folder)}.${record.id}`;
  try {
    writeFileSync(draft, text(record), { mode: 0o600 });
    return move(draft, supervisorPidFilePath(folder));
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Returns false if the target exists. */
function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to);
    return true;
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    throw error;
  }
}

const text = (record: SupervisorPidRecord): string => `${JSON.stringify(record, undefined, 2)}\n`;

function parse(file: string): PidFileReadResult {
  try {
    const record = JSON.parse(readFileSync(file, 'utf8')) as Partial<SupervisorPidRecord> | null;
    const known = typeof record?.id === 'string' && Number.isInteger(record.pid);
    if (known) return { kind: 'record', record: record as SupervisorPidRecord };
    return { kind: 'unreadable', error: new Error('it is not the record of a holdfast up') };
  } catch (error) {
    const missing = ['ENOENT', 'ENOTDIR'].includes(codeOf(error) ?? '');
    return missing ? { kind: 'none' } : { kind: 'unreadable', error };
  }
}

const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;
