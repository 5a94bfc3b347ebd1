import type { Host } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  HoldfastError,
  ignore,
  type KnownOptions,
  MalformedBytes,
  type Observe,
} from '../../../foundation/std/index.ts';
import { type HandleTraced, MessageTraces } from '../../../network/link/index.ts';
import {
  DiskHealth,
  type Journal,
  type JournalEvent,
  makesRoom,
  type OpenOutcome,
  openJournal,
  type Replay,
} from '../../journal/index.ts';
import type { DiskIntegrityState, RecoveryTarget } from '../core/events.ts';
import type { WatchApplied } from '../core/raft/applied-state.ts';
import { isMemberId, type Member } from '../core/raft/entry.ts';
import { Replica } from '../core/replica.ts';
import { type LogBuffers, limits } from '../limits.ts';
import type { StateMachine } from '../machine.ts';
import { decodeRaftJournalRecord } from '../records.ts';
import { SnapshotReader } from '../snapshot.ts';
import { findNeighbouringLog } from './neighbours.ts';
import { PendingRecoveryMarkerFile } from './recovery-marker.ts';
import { ReplicatedLog } from './replicated-log.ts';
import type { LogEvent, LogStatus } from './status.ts';

export interface ReplicatedLogOptions {
  readonly host: Host;
  /** This replica's permanent id, a whole number from 1. */
  readonly id: number;
  /**
   * All replicas at the first start, including this one. Later the log holds the membership, and this list
   * says where they are: a replica counts only from its address here. Keep every member in it, because a
   * replica that has lost its disk knows no others.
   */
  readonly members: readonly Member[];
  /** The journal's folder. If undefined, nothing outlives the process. */
  readonly folder: string | undefined;
  /** Authenticates peers. Without it, any process that can connect is trusted. */
  readonly clusterKey?: string | undefined;
  readonly machine: StateMachine;
  /** Called when the journal has failed permanently. The process must exit. `advice` says what to do. */
  readonly fatal: (message: string, advice?: string) => void;
  /** Called after each change of role, term, leader, members or readiness. */
  readonly onStatus?: ((status: LogStatus) => void) | undefined;
  readonly observe?: Observe<LogEvent | JournalEvent> | undefined;
  readonly segmentBytes?: number | undefined;
  /** Buffer and batch sizes; `limits` by default. */
  readonly buffers?: Partial<LogBuffers> | undefined;
  /** See `recallPatienceMs` in limits.ts. */
  readonly recallPatienceMs?: number | undefined;
  /** Adds a span to a proposal's trace when the proposal is replicated to this replica. */
  readonly handleTraced?: HandleTraced | undefined;
  /** Observes applied entries, for tests. */
  readonly watch?: WatchApplied | undefined;
}

export type OpenedLog =
  | { readonly ok: true; readonly log: ReplicatedLog }
  /** `message` says what went wrong and what to do. */
  | { readonly ok: false; readonly message: string };

const replicatedLogOptions: KnownOptions<ReplicatedLogOptions> = {
  host: true,
  id: true,
  members: true,
  folder: true,
  clusterKey: true,
  machine: true,
  fatal: true,
  onStatus: true,
  observe: true,
  segmentBytes: true,
  buffers: true,
  recallPatienceMs: true,
  handleTraced: true,
  watch: true,
};

/** Opens a replica: replays its journal, then starts it. `done` is called once, asynchronously. */
export function openReplicatedLog(options: ReplicatedLogOptions, done: (opened: OpenedLog) => void): void {
  checkOptions('openReplicatedLog', options, replicatedLogOptions);
  checkMembers(options);
  new Opening(options, done).start();
}

class Opening {
  readonly #options: ReplicatedLogOptions;
  readonly #done: (opened: OpenedLog) => void;
  readonly #buffers: LogBuffers;
  readonly #marker: PendingRecoveryMarkerFile | undefined;
  #replaying: Replaying;
  #needsRecovery = false;
  #recoveryTarget: RecoveryTarget | undefined;
  #log: ReplicatedLog | undefined;

  constructor(options: ReplicatedLogOptions, done: (opened: OpenedLog) => void) {
    const { host, folder } = options;
    this.#options = options;
    this.#done = done;
    this.#buffers = { ...limits, ...options.buffers };
    this.#marker = folder === undefined ? undefined : new PendingRecoveryMarkerFile(host.disk, folder);
    this.#replaying = this.#newReplaying();
  }

  start(): void {
    if (this.#marker === undefined) {
      this.#options.host.clock.setTimer(0, () => this.#run(undefined));
      return;
    }
    this.#marker.read((marker) => {
      if (marker.kind === 'unreadable') {
        this.#fail(`The folder ${this.#options.folder} cannot be read: ${marker.failure} See to the disk.`);
        return;
      }

      this.#needsRecovery = marker.kind === 'present';
      if (marker.kind === 'present') this.#recoveryTarget = marker.target;
      this.#open('stop');
    });
  }

  /**
   * Opens the journal. Damage is recorded before it is repaired. The peers still have the lost data, and the
   * replica does not participate until they have reported their state.
   */
  #open(onDamage: 'stop' | 'truncate'): void {
    const { host, members, segmentBytes, fatal, observe = ignore } = this.#options;
    this.#replaying = this.#newReplaying();
    const options = {
      disk: host.disk,
      clock: host.clock,
      folder: this.#journalFolder,
      onDamage,
      // A snapshot may have come from a leader, and then the records before it do not add up to it.
      requiresLatestSnapshot: members.length > 1,
      segmentBytes,
      isOnlyCopy: () => this.#log?.status().members.length === 1,
      fatal: (failure: { readonly message: string }) => fatal(failure.message),
      observe: (event: JournalEvent) => {
        if (makesRoom(event)) this.#log?.journalMoved();
        if (event.type === 'deleted') this.#log?.journalDeleted();
        observe(event);
      },
    };
    openJournal(options, this.#replaying, (outcome) => this.#opened(outcome, onDamage));
  }

  #opened(outcome: OpenOutcome, onDamage: 'stop' | 'truncate'): void {
    if (outcome.ok) {
      const problem = this.#replaying.finish() ?? this.#wrongOwner();
      if (problem === undefined) this.#lookBesideFolder(outcome.journal);
      else outcome.journal.close(() => this.#fail(problem));
      return;
    }
    const { kind, message } = outcome.failure;
    if (kind !== 'damaged') this.#fail(message);
    else if (onDamage === 'truncate') this.#replaceDamagedJournal();
    else {
      this.#needsRecovery = true;
      this.#marker?.write(undefined, (failure) => {
        if (failure === undefined) this.#open('truncate');
        else this.#fail(`${message} That cannot be written down: ${failure} See to the disk.`);
      });
    }
  }

  /** A replica that is blank may be so only because its id has changed. */
  #lookBesideFolder(journal: Journal): void {
    const { host, id, folder } = this.#options;
    if (folder === undefined || this.#conditionOf(this.#replaying.replica) !== 'blank') {
      this.#run(journal);
      return;
    }

    findNeighbouringLog(host.disk, folder, id, (outcome) => {
      if (outcome.ok) {
        this.#run(journal, outcome.value);
        return;
      }

      const what = `The folders beside ${folder}, which may hold this log, cannot be read`;
      journal.close(() => this.#fail(`${what}: ${outcome.failure.message} See to the disk.`));
    });
  }

  /** Moves aside a journal whose beginning is unreadable. The peers have all of its data. */
  #replaceDamagedJournal(): void {
    this.#moveJournalAside('damaged', (_aside, failure) => {
      if (failure === undefined) this.#open('stop');
      else this.#fail(`A damaged journal cannot be moved away: ${failure}`);
    });
  }

  /** Keeps the entries that the group has lost. The process ends, because it has acted on them. */
  #onDiverged(index: number): void {
    const { folder, fatal } = this.#options;
    const what =
      `The leader lacks entry ${index}, which this replica has applied: ` +
      'other disks were lost or restored from old copies.';
    const advice = "Restart this replica, and it copies the leader's log.";
    if (folder === undefined) {
      fatal(what, advice);
      return;
    }

    this.#moveJournalAside('diverged', (aside, failure) => {
      if (failure === undefined) fatal(`${what} The journal is kept in ${aside}.`, advice);
      else fatal(`${what} The journal cannot be moved to ${aside}: ${failure}`);
    });
  }

  #moveJournalAside(why: 'damaged' | 'diverged', done: (aside: string, failure?: string) => void): void {
    const { host, folder } = this.#options;
    const aside = `${this.#journalFolder}.${why}-${Math.floor(host.clock.wallMs())}`;
    host.disk.rename(this.#journalFolder, aside, (renamed) => {
      if (!renamed.ok) done(aside, renamed.failure.message);
      else host.disk.syncDirectory(folder ?? '.', () => done(aside));
    });
  }

  #run(journal: Journal | undefined, neighbour?: string): void {
    const { host, id, members, clusterKey, handleTraced } = this.#options;
    const { onStatus = ignore, observe = ignore } = this.#options;
    const { replica, snapshotBytes } = this.#replaying;
    const own = members.find((member) => member.id === id);
    const log = new ReplicatedLog({
      host,
      replica,
      labels: this.#options.machine,
      condition: this.#conditionOf(replica),
      recoveryTarget: this.#recoveryTarget,
      neighbour,
      journal,
      note: this.#marker,
      snapshotBytes,
      buffers: this.#buffers,
      address: replica.state.membership.seatOf(id)?.address ?? own?.address ?? '',
      session: Buffer.from(host.random.bytes(8)).toString('hex'),
      clusterKey,
      traces: new MessageTraces('log append', handleTraced),
      onStatus,
      onDiverged: (index) => this.#onDiverged(index),
      onUnreadableSnapshot: (why) =>
        this.#options.fatal(`The leader's snapshot cannot be read: ${why}`, "Start the leader's version."),
      observe,
    });
    this.#log = log;
    log.start();
    this.#done({ ok: true, log });
  }

  #conditionOf({ state }: Replica): DiskIntegrityState {
    if (this.#needsRecovery) return 'doubted';
    return state.isBlank ? 'blank' : 'whole';
  }

  #wrongOwner(): string | undefined {
    const { id, folder } = this.#options;
    const { owner } = this.#replaying.replica.state;
    if (owner === undefined || owner === id) return undefined;
    const what = `The journal in ${folder} belongs to replica ${owner}, and this is ${id}.`;
    return `${what} Give each a folder of its own.`;
  }

  #fail(message: string): void {
    this.#done({ ok: false, message });
  }

  #newReplaying(): Replaying {
    const { host, id, members, machine, watch, recallPatienceMs = limits.recallPatienceMs } = this.#options;
    machine.restore([]);
    const seats = members.map((member) => ({ ...member, isVoter: true }));
    const replica = new Replica({
      id,
      seats,
      seed: host.random.u32(),
      newLogId: () => 1 + Buffer.from(host.random.bytes(6)).readUIntBE(0, 6),
      machine,
      disk: new DiskHealth(limits.flushOverdueMs),
      buffers: this.#buffers,
      recallPatienceMs,
      watch,
    });
    return new Replaying(replica);
  }

  get #journalFolder(): string {
    return `${this.#options.folder}/log`;
  }
}

/** Replays the journal into the replica. The checksums have passed; this step validates the contents. */
class Replaying implements Replay {
  readonly replica: Replica;
  /** Released once it has been read, because it may be large. */
  #snapshot: SnapshotReader | undefined = new SnapshotReader();
  snapshotBytes = 0;
  /** The first inconsistency found. Everything after it is ignored. */
  #problem: string | undefined;

  constructor(replica: Replica) {
    this.replica = replica;
  }

  snapshot(chunk: Uint8Array): void {
    this.snapshotBytes += chunk.byteLength;
    this.#read(() => this.#snapshot?.take(Buffer.copyBytesFrom(chunk)));
  }

  record(bytes: Uint8Array): void {
    this.#begin();
    this.#read(() => this.replica.state.replay(decodeRaftJournalRecord(Buffer.copyBytesFrom(bytes))));
  }

  /** Returns the problem, if any, that prevents the replayed replica from starting. */
  finish(): string | undefined {
    this.#begin();
    if (this.#problem === undefined) return undefined;
    return `The journal cannot be read by this version: ${this.#problem} Start the version that wrote it.`;
  }

  /** Called when all chunks of the snapshot have been read. */
  #begin(): void {
    const snapshot = this.#snapshot;
    this.#snapshot = undefined;
    if (snapshot?.head === undefined) return;
    const { head, chunks, entries } = snapshot;
    this.#read(() => {
      const { state, applied } = this.replica;
      state.replayHead(head);
      applied.restore(head.base.index, chunks);
      state.replayEntries(head.base.index + 1, entries);
    });
  }

  #read(read: () => void): void {
    if (this.#problem !== undefined) return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.#problem = error.message;
    }
  }
}

function checkMembers({ id, members }: ReplicatedLogOptions): void {
  const ids = new Set(members.map((member) => member.id));
  const addresses = new Set(members.map(({ address }) => address));
  const isFine = ids.has(id) && [...ids].every(isMemberId) && members.length <= limits.membersMax;
  if (isFine && ids.size === members.length && addresses.size === members.length) return;
  const text =
    `The members of a log are up to ${limits.membersMax}, each with an id from 1 to ${limits.memberIdMax} ` +
    `and an address of its own; ${id}, this replica, must be among them.`;
  throw new HoldfastError('invalid_argument', text);
}
