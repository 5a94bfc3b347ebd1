import { assert, MalformedBytes, must } from '../../../foundation/std/index.ts';
import { planReplicaRejoin } from '../legacy/rejoin.ts';
import { type BufferLimits, limits } from '../limits.ts';
import { decodeCausalRecord, encodeCausalRecord } from '../wire.ts';
import type { QuarantinedWrites } from './events.ts';
import { mergeSnapshotTrailer } from './header.ts';
import { CausalDeliveryQueue, type RecordDeliveryResult } from './intake.ts';
import { IndexedQueue } from './log.ts';
import { isPartialSnapshotEnough, type MergeBasis, mergeWholeSnapshot } from './merge.ts';
import {
  decodeJournalMetadataEntry,
  encodeJournalMetadataEntry,
  isJournalMetadataEntry,
  type JournalMetadataEntry,
  type RejoiningReplicaIdentity,
  type ReplicaIdentity,
} from './notes.ts';
import type { EncodedRecord, StoreRecord, Write } from './record.ts';
import { emptyStagedSnapshot, type StagedSnapshot, stageSnapshotChunk } from './scan.ts';
import { type RecordApplyResult, State } from './state.ts';
import { type VersionVector, versionVectorEntryOf, versionVectorIncludesRecord } from './vector.ts';

/** An entry that has become durable and was applied. */
export type AppliedJournalEntry =
  | { readonly kind: 'record'; readonly record: StoreRecord; readonly applied: RecordApplyResult }
  /** A received snapshot took effect. */
  | { readonly kind: 'published'; readonly keys: number; readonly isWhole: boolean }
  /** The replica continues under the identity that it gave to `renew`. */
  | { readonly kind: 'renewed' }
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

  /** Writes that an earlier release quarantined and that, according to the journal, are not in a file yet. */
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

  /** Whether a snapshot or an identity is about to take effect. Nothing is accepted or collected then. */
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

  /** Makes the next timestamps follow one that a peer has reported, unless that is implausible. */
  followStamp(stamp: number, wallMs: number): void {
    if (stamp <= highestPlausibleTimestamp(wallMs)) this.#stampMax = Math.max(this.#stampMax, stamp);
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

  /** Changes the identity of a running replica, once the records of the present one are durable. */
  renew(identity: ReplicaIdentity): void {
    this.#isPublishing = true;
    this.#note({ note: 'identity', ...identity });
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

  get isStagedPartEnough(): boolean {
    return isPartialSnapshotEnough(this.#state, this.#intake.accepted, this.#staged);
  }

  publishPart(): void {
    this.#isPublishing = true;
    this.#note({ note: 'publish', rejoins: undefined });
  }

  publishWhole(choices: Pick<MergeBasis, 'mark' | 'keepsList'>): void {
    const stable = new Map(this.#state.claims.stable);
    const horizon = this.#state.table.horizonAt(stable);
    this.#isPublishing = true;
    this.#note({ note: 'merge', stable, horizon, ...choices });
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
      case 'merge':
        this.#mergeWhole(note);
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
    this.#addPart();
    for (const { record } of tail) this.#replayRecord(record);
  }

  /** Called when the whole journal has been replayed. */
  recovered(): void {
    this.#staged = emptyStagedSnapshot();
    this.#continueFromState();
  }

  #continueFromState(): void {
    this.#intake = new CausalDeliveryQueue(this.#state, this.buffers);
    this.#stampMax = Math.max(this.#stampMax, this.#state.stampMax);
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
    const isRenewal = note.note === 'identity' && note.origin !== this.own.origin;
    if (isRenewal) {
      this.#identity = note;
      this.#isPublishing = false;
      return { kind: 'renewed' };
    }
    if (note.note !== 'publish' && note.note !== 'merge') return { kind: 'note' };

    const keys = this.#staged.writes.length;
    this.#isStaging = false;
    this.#isPublishing = false;
    if (note.note === 'merge') {
      this.#mergeWhole(note);
      this.#continueFromState();
    } else {
      this.#addPart();
      this.#intake.leap();
      this.#stampMax = Math.max(this.#stampMax, this.#state.stampMax);
    }
    return { kind: 'published', keys, isWhole: note.note === 'merge' };
  }

  #replayRecord(record: StoreRecord): void {
    // Older records are already in the snapshot, which was taken while appends continued.
    if (record.sequence > versionVectorEntryOf(this.#state.applied, record.origin))
      this.#state.apply(record);
  }

  #replayPublish(rejoins: RejoiningReplicaIdentity | undefined): void {
    if (rejoins === undefined) this.#addPart();
    else if (!this.#state.applied.has(rejoins.origin)) this.#replayRejoin(rejoins);
  }

  #forgetQuarantine(origin: string): void {
    this.#quarantines = this.#quarantines.filter((quarantine) => quarantine.origin !== origin);
  }

  #takeStaged(): StagedSnapshot {
    const staged = this.#staged;
    this.#staged = emptyStagedSnapshot();
    return staged;
  }

  #addPart(): void {
    const { writes, header } = this.#takeStaged();
    const { applied, table } = this.#state;
    // A write that has also arrived as a record may have been deleted since.
    for (const write of writes) if (!versionVectorIncludesRecord(applied, write)) table.apply(write);
    mergeSnapshotTrailer(this.#state, must(header, 'the end of a published snapshot'));
  }

  #mergeWhole(basis: MergeBasis): void {
    this.#state = mergeWholeSnapshot(this.#state, this.#takeStaged(), basis);
  }

  #replayRejoin(rejoins: RejoiningReplicaIdentity): void {
    const becomes = { ...rejoins, group: this.group };
    const { state, quarantined } = planReplicaRejoin(this.#state, this.#takeStaged(), this.own, becomes);
    this.#identity = rejoins;
    this.#state = state;
    if (quarantined.length > 0) this.#quarantines.push({ origin: rejoins.origin, writes: quarantined });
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
