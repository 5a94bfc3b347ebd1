import { dirname } from 'node:path';
import type { Clock, Disk, DiskFailure, DiskLock } from '../../foundation/host/index.ts';
import {
  assert,
  checkOptions,
  ignore,
  type KnownOptions,
  type Observe,
} from '../../foundation/std/index.ts';
import type { Damage } from './damage.ts';
import type { JournalEvent } from './events.ts';
import { type Journal, OpenedJournal } from './journal.ts';
import { limits } from './limits.ts';
import { lockFileName } from './names.ts';
import { type RecoveredJournalState, type Replay, recoverJournal } from './recovery/recover.ts';
import {
  awaitDiskOperation,
  type DiskCoroutine,
  DiskStepFailure,
  runDiskCoroutine,
  tryDiskOperation,
} from './steps.ts';

export interface JournalOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  /** The journal's own folder. It is created if missing, and locked while the journal is open. */
  readonly folder: string;
  /**
   * How to handle damaged records, whether torn by a power cut or corrupted later. `stop`: the journal does
   * not open. `truncate`: they and all later records are dropped, and their bytes are kept as `*.damaged-N`.
   * In both modes a damaged snapshot is replaced by an older one and all records since; without those the
   * journal does not open.
   */
  readonly onDamage: 'stop' | 'truncate';
  /**
   * Called at most once, when the disk has failed. Nothing more is acknowledged, and the process must exit:
   * only recovery can tell which queued records survived.
   */
  readonly fatal: (failure: DiskFailure) => void;
  /**
   * Whether no peer has the data. If the journal is deleted, it then refuses appends instead of calling
   * `fatal`, because the process has the last copy in its memory.
   */
  readonly isOnlyCopy?: (() => boolean) | undefined;
  /** 16 MiB by default. */
  readonly segmentBytes?: number | undefined;
  /** The number of older snapshots to keep, with their records, as a fallback for a damaged one. */
  readonly olderSnapshots?: 0 | 1 | undefined;
  /**
   * Set it if a snapshot can hold state that the records before it lack. Nothing then replaces a damaged
   * snapshot, and the journal does not open.
   */
  readonly requiresLatestSnapshot?: boolean | undefined;
  readonly observe?: Observe<JournalEvent> | undefined;
}

export type OpenOutcome =
  | { readonly ok: true; readonly journal: Journal; readonly recovered: Recovered }
  | { readonly ok: false; readonly failure: OpenFailure };

export type Recovered = Pick<RecoveredJournalState, 'position' | 'snapshotPosition' | 'records' | 'damage'>;

/** `message` says what happened and what to do. */
export type OpenFailure =
  /** The journal is already open, in this process or another. */
  | { readonly kind: 'in-use'; readonly message: string }
  | { readonly kind: 'damaged'; readonly message: string; readonly damage: Damage }
  | { readonly kind: 'newer'; readonly message: string }
  | { readonly kind: 'disk'; readonly message: string; readonly failure: DiskFailure };

const journalOptions: KnownOptions<JournalOptions> = {
  disk: true,
  clock: true,
  folder: true,
  onDamage: true,
  fatal: true,
  isOnlyCopy: true,
  segmentBytes: true,
  olderSnapshots: true,
  requiresLatestSnapshot: true,
  observe: true,
};

/**
 * Opens the journal in a folder, passes its contents to `replay`, and calls `done`. After a failure, discard
 * what was replayed. On a full disk it opens, and refuses appends until there is space.
 */
export function openJournal(
  options: JournalOptions,
  replay: Replay,
  done: (outcome: OpenOutcome) => void,
): void {
  checkOptions('openJournal', options, journalOptions);
  const { segmentBytes = limits.segmentBytes } = options;
  const isPossible = segmentBytes >= limits.segmentBytesMin && segmentBytes <= limits.segmentBytesMax;
  assert(Number.isInteger(segmentBytes) && isPossible, 'a segment has a possible size');
  runDiskCoroutine(opening(options, replay), (outcome) => {
    if (outcome.ok) done(outcome.value);
    else done({ ok: false, failure: diskFailed(options.folder, outcome.failure) });
  });
}

function* opening(options: JournalOptions, replay: Replay): DiskCoroutine<OpenOutcome> {
  const { disk, folder } = options;
  yield* makeFolder(disk, folder);
  const locked = yield* tryDiskOperation<DiskLock>((done) => disk.lock(`${folder}/${lockFileName}`, done));
  if (!locked.ok && locked.failure.kind === 'in-use') return { ok: false, failure: inUse(folder) };
  if (!locked.ok) throw new DiskStepFailure(locked.failure);
  const lock = locked.value;
  try {
    const report = (damage: Damage): void => options.observe?.({ type: 'damage', damage });
    const recovery = yield* recoverJournal({ ...options, report }, replay);
    if (recovery.kind === 'recovered') return yield* openAfter(options, lock, recovery);
    yield* awaitDiskOperation<void>((done) => lock.release(done));
    return { ok: false, failure: recovery };
  } catch (error) {
    yield* tryDiskOperation<void>((done) => lock.release(done));
    throw error;
  }
}

function* openAfter(
  options: JournalOptions,
  lock: DiskLock,
  past: RecoveredJournalState,
): DiskCoroutine<OpenOutcome> {
  const { segmentBytes = limits.segmentBytes, olderSnapshots = 0, observe = ignore } = options;
  const { position, snapshotPosition, records, damage } = past;
  const opened = { ...options, segmentBytes, olderSnapshots, observe, lock, past };
  const journal = new OpenedJournal(opened);
  yield* journal.start();
  return { ok: true, journal, recovered: { position, snapshotPosition, records, damage } };
}

/** Creates the folder and its parents durably. Some may exist without being durable, after a crash. */
function* makeFolder(disk: Disk, folder: string): DiskCoroutine<void> {
  const listed = yield* tryDiskOperation<readonly string[]>((done) => disk.list(folder, done));
  if (!listed.ok) yield* awaitDiskOperation<void>((done) => disk.makeDirectory(folder, done));
  for (let child = folder; dirname(child) !== child; child = dirname(child)) {
    const parent = dirname(child);
    const synced = yield* tryDiskOperation<void>((done) => disk.syncDirectory(parent, done));
    // A permission error is ignored: this process cannot have created anything in a folder that it may not
    // read.
    if (!synced.ok && synced.failure.kind !== 'denied') throw new DiskStepFailure(synced.failure);
  }
}

function inUse(folder: string): OpenFailure {
  const message =
    `The journal in ${folder} is open already, in this process or in another. ` +
    'Stop that one, or use another folder.';
  return { kind: 'in-use', message };
}

function diskFailed(folder: string, failure: DiskFailure): OpenFailure {
  const message = `The journal in ${folder} cannot be opened: ${failure.message}`;
  const advice = 'See to the disk and its permissions, and start again.';
  return { kind: 'disk', failure, message: `${message.replace(/\.?$/, '.')} ${advice}` };
}
