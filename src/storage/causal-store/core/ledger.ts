import { assert, MalformedBytes, must } from '../../../foundation/std/index.ts';
import { type BufferLimits, limits } from '../limits.ts';
import { decodeCausalRecord, encodeCausalRecord } from '../wire.ts';
import type { QuarantinedWrites } from './events.ts';
import { CausalDeliveryQueue, type RecordDeliveryResult } from './intake.ts';
import { IndexedQueue } from './log.ts';
import {
  decodeJournalMetadataEntry,
  encodeJournalMetadataEntry,
  isJournalMetadataEntry,
  type JournalMetadataEntry,
  type RejoiningReplicaIdentity,
  type ReplicaIdentity,
} from './notes.ts';
import type { EncodedRecord, StoreRecord, Write } from './record.ts';
import { planReplicaRejoin } from './rejoin.ts';
import { emptyStagedSnapshot, type StagedSnapshot, stageSnapshotChunk } from './scan.ts';
import { type RecordApplyResult, State } from './state.ts';
import { type VersionVector, versionVectorEntryOf } from './vector.ts';

/** An entry that has become durable and was applied. */
export type AppliedJournalEntry =
  | { readonly kind: 'record'; readonly record: StoreRecord; readonly applied: RecordApplyResult }
  /**
   * A received snapshot took effect. `quarantine` is set, possibly empty, if the replica rejoined under a new
   * identity.
   */
  | {
      readonly kind: 'published';
      readonly keys: number;
      readonly quarantine: QuarantinedWrites | undefined;
    }
  | { readonly kind: 'note' };

/** Hooks for tests, called synchronously before a record is applied and after a tombstone is collected. */
export interface JournaledReplicaStateHooks {
  applying(record: StoreRecord, state: State): void;
  collected(tombstone: Write): void;
}

export interface JournaledReplicaStateOptions {
  readonly group: number;
  readonly append: (bytes: Uint8Array) => void;
  readonly watch?: JournaledReplicaStateHooks | undefined;
  readonly buffers?: BufferLimits | undefined;
}

type Appended = { readonly encoded: EncodedRecord } | { readonly note: JournalMetadataEntry };

/**
 * A replica's state and the journal that leads to it. Everything that changes the state is appended first
 * and takes effect once it is durable; the same entries, replayed at a start, give the same state.
 *
 * Invariant: `#appended` holds the entries that the journal has not yet made durable, in order.
 */
export class JournaledReplicaState {
  readonly group: number;
  readonly buffers: BufferLimits;
  readonly #append: (bytes: Uint8Array) => void;
  readonly #watch: JournaledReplicaStateHooks | undefined;
  readonly #appended = new IndexedQueue<Appended>();
  #state = new State();
  #intake: CausalDeliveryQueue;
  #staged: StagedSnapshot = emptyStagedSnapshot();
  #identity: ReplicaIdentity | undefined;
  #stampMax = 0;
  #isStaging = false;
  #quarantines: QuarantinedWrites[] = [];
  #isPublishing = false;

  constructor({ group, append, watch, buffers = limits }: JournaledReplicaStateOptions) {
    this.group = group;
    this.buffers = buffers;
    this.#intake = new CausalDeliveryQueue(this.#state, buffers);
    this.#append = append;
    this.#watch = watch;
  }

  get state(): State {
    return this.#state;
  }

  get intake(): CausalDeliveryQueue {
    return this.#intake;
  }

  /** Undefined before the first start of a new disk. */
  get identity(): ReplicaIdentity | undefined {
    return this.#identity;
  }

  get own(): ReplicaIdentity {
    return must(this.#identity, 'an identity once started');
  }

  /** The sequence of this incarnation's last record, durable or not. */
  get ownSequence(): number {
    return versionVectorEntryOf(this.#intake.accepted, this.own.origin);
  }

  /** Quarantined writes that, according to the journal, are not in a file yet. */
  get quarantines(): readonly QuarantinedWrites[] {
    return this.#quarantines;
  }

  /**
   * Records that the quarantined writes have been saved to their file. Until this is journalled, the journal
   * has the only copy and must not be compacted.
   */
  quarantineKept(origin: string): void {
    this.#forgetQuarantine(origin);
    this.#note({ note: 'quarantine-kept', origin });
  }

  /** Whether a snapshot is being received. The journal must not be compacted meanwhile. */
  get isStaging(): boolean {
    return this.#isStaging;
  }

  /** Whether a snapshot is about to replace the state. No records are accepted until it has. */
  get isPublishing(): boolean {
    return this.#isPublishing;
  }

  /**
   * Returns a hybrid logical timestamp that is later than every accepted one, and no earlier than the wall
   * clock.
   */
  nextStamp(wallMs: number): number {
    return Math.max(Math.floor(wallMs * timestampTicksPerMs), this.#stampMax + 1);
  }

  /** Appends a local record. */
  write(record: StoreRecord): void {
    const encoded = { record, bytes: encodeCausalRecord(record) };
    this.#intake.accept(encoded);
    this.#accepted(encoded);
  }

  /** Accepts a record from a peer. */
  take(encoded: EncodedRecord): RecordDeliveryResult {
    return this.#intake.take(encoded, this.#accepted);
  }

  begin(identity: ReplicaIdentity, list: readonly string[] | undefined): void {
    this.#identity = identity;
    this.#note({ note: 'identity', ...identity });
    if (list === undefined) return;
    this.#state.members.found(list);
    this.#note({ note: 'list', addresses: list });
  }

  beginStage(): void {
    this.#isStaging = true;
    this.#staged = emptyStagedSnapshot();
    this.#note({ note: 'stage-begins' });
  }

  /**
   * Stages a snapshot chunk and returns true if it was the last. Throws `MalformedBytes` for invalid data,
   * including a timestamp above `stampMax`.
   */
  stage(chunk: Uint8Array, stampMax: number): boolean {
    stageSnapshotChunk(this.#staged, chunk, { group: this.group, stampMax });
    const { header } = this.#staged;
    if (header !== undefined) this.#checkOrigins(header.applied);
    this.#note({ note: 'stage', chunk });
    return header !== undefined;
  }

  #checkOrigins(applied: VersionVector): void {
    if (versionVectorEntryOf(applied, this.own.origin) > this.ownSequence) {
      throw new MalformedBytes('A snapshot has more of this replica than it ever wrote.');
    }
    const { accepted } = this.#intake;
    let origins = accepted.size;
    for (const origin of applied.keys()) if (!accepted.has(origin)) origins++;
    if (origins > limits.originsTakenMax) throw new MalformedBytes('There are more origins than can be.');
  }

  abandonStage(): void {
    this.#isStaging = false;
    this.#staged = emptyStagedSnapshot();
  }

  publish(rejoins: RejoiningReplicaIdentity | undefined): void {
    this.#isPublishing = true;
    this.#note({ note: 'publish', rejoins });
  }

  /** The snapshot received so far, which has not been applied yet. */
  get staged(): StagedSnapshot {
    return this.#staged;
  }

  /** Applies the oldest pending append, which has become durable. */
  settle(): AppliedJournalEntry {
    const appended = this.#appended.shift();
    if ('note' in appended) return this.#settleNote(appended.note);
    const encoded = this.#intake.nextDurable();
    assert(encoded === appended.encoded, 'records become durable in the order of the journal');
    const { record } = encoded;
    this.#watch?.applying(record, this.#state);
    return { kind: 'record', record, applied: this.#state.apply(record) };
  }

  /** Replays a journal entry (a record or a metadata entry) at startup. Throws `MalformedBytes`. */
  replay(bytes: Uint8Array): void {
    if (!isJournalMetadataEntry(bytes)) {
      this.#replayRecord(decodeCausalRecord(bytes).record);
      return;
    }
    const note = decodeJournalMetadataEntry(bytes);
    switch (note.note) {
      case 'identity':
        this.#identity = note;
        break;
      case 'list':
        this.#state.members.found(note.addresses);
        break;
      case 'stage-begins':
        this.#staged = emptyStagedSnapshot();
        break;
      case 'stage':
        stageSnapshotChunk(this.#staged, new Uint8Array(note.chunk));
        break;
      case 'publish':
        this.#replayPublish(note.rejoins);
        break;
      case 'quarantine-kept':
        this.#forgetQuarantine(note.origin);
        break;
    }
  }

  /** Replays a chunk of the journal's initial snapshot. Throws `MalformedBytes`. */
  replaySnapshot(chunk: Uint8Array): void {
    if (isJournalMetadataEntry(chunk)) {
      this.replay(chunk);
      return;
    }
    stageSnapshotChunk(this.#staged, chunk);
    if (this.#staged.header === undefined) return;
    const { tail } = this.#staged;
    this.#merge();
    for (const { record } of tail) this.#replayRecord(record);
  }

  /** Called when the whole journal has been replayed. */
  recovered(): void {
    this.#staged = emptyStagedSnapshot();
    this.#intake = new CausalDeliveryQueue(this.#state, this.buffers);
    this.#stampMax = this.#state.stampMax;
    this.#state.table.onCollected = this.#watch?.collected;
  }

  identityNote(): Uint8Array {
    return encodeJournalMetadataEntry({ note: 'identity', ...this.own });
  }

  readonly #accepted = (encoded: EncodedRecord): void => {
    this.#stampMax = Math.max(this.#stampMax, encoded.record.stamp);
    this.#appended.push({ encoded });
    this.#append(encoded.bytes);
  };

  #note(note: JournalMetadataEntry): void {
    this.#appended.push({ note });
    this.#append(encodeJournalMetadataEntry(note));
  }

  #settleNote(note: JournalMetadataEntry): AppliedJournalEntry {
    if (note.note !== 'publish') return { kind: 'note' };
    this.#isStaging = false;
    this.#isPublishing = false;
    const keys = this.#staged.writes.length;
    if (note.rejoins !== undefined) {
      return { kind: 'published', keys, quarantine: this.#rejoin(note.rejoins) };
    }
    this.#merge();
    this.#intake.leap();
    this.#stampMax = Math.max(this.#stampMax, this.#state.stampMax);
    return { kind: 'published', keys, quarantine: undefined };
  }

  #replayRecord(record: StoreRecord): void {
    // Older records are already in the snapshot, which was taken while appends continued.
    if (record.sequence > versionVectorEntryOf(this.#state.applied, record.origin))
      this.#state.apply(record);
  }

  #replayPublish(rejoins: RejoiningReplicaIdentity | undefined): void {
    if (rejoins === undefined) this.#merge();
    else if (versionVectorEntryOf(this.#state.applied, rejoins.origin) === 0) {
      this.#rejoin(rejoins);
    }
  }

  #forgetQuarantine(origin: string): void {
    this.#quarantines = this.#quarantines.filter((quarantine) => quarantine.origin !== origin);
  }

  #merge(): void {
    const { writes, header } = this.#staged;
    this.#staged = emptyStagedSnapshot();
    for (const write of writes) this.#state.table.apply(write);
    must(header, 'the end of a published snapshot').mergeInto(this.#state);
  }

  #rejoin(rejoins: RejoiningReplicaIdentity): QuarantinedWrites {
    const rejoined = planReplicaRejoin(this.#state, this.#staged, this.own, {
      ...rejoins,
      group: this.group,
    });
    const { node, start, origin, address } = rejoins;
    this.#staged = emptyStagedSnapshot();
    this.#identity = { node, start, origin, address };
    this.#state = rejoined.state;
    this.#state.table.onCollected = this.#watch?.collected;
    this.#intake = new CausalDeliveryQueue(this.#state, this.buffers);
    for (const record of rejoined.records)
      this.#intake.addApplied({ record, bytes: encodeCausalRecord(record) });
    this.#stampMax = this.#state.stampMax;
    const quarantine = { origin, writes: rejoined.quarantined };
    if (quarantine.writes.length > 0) this.#quarantines.push(quarantine);
    return quarantine;
  }
}

/** Hybrid logical clock ticks per millisecond. At this rate, 2^53 ticks last until the year 2248. */
export const timestampTicksPerMs = 1024;

/**
 * Returns the highest plausible timestamp. The wall-clock time has a lower bound, so that an unset local
 * clock does not make all peers' timestamps implausible.
 */
export function highestPlausibleTimestamp(wallMs: number): number {
  return (Math.max(wallMs, limits.wallMsMin) + limits.stampAheadMsMax) * timestampTicksPerMs;
}
