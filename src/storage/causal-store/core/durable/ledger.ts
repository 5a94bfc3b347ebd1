import { assert, must } from '../../../../foundation/std/index.ts';
import { type BufferLimits, limits } from '../../limits.ts';
import { encodeCausalRecord } from '../../wire.ts';
import { HybridClock } from '../data/clock.ts';
import type { EncodedRecord, StoreRecord, Write } from '../data/record.ts';
import { type RecordApplyResult, State } from '../data/state.ts';
import { dominatesVector, versionVectorEntryOf } from '../data/vector.ts';
import { CausalDelivery, type DeliveryResult } from './delivery.ts';
import { IndexedQueue } from './indexed-queue.ts';
import { encodeJournalNote, type InstallNote, type JournalNote, type ReplicaIdentity } from './notes.ts';

/** Why the journal takes no appends for now. Undefined while it takes them. */
export type DiskRefusal = 'full' | 'busy' | undefined;

/** A journal entry that has become durable. */
export type DurableEntry =
  /** The record has been applied. */
  | { readonly kind: 'record'; readonly record: StoreRecord; readonly applied: RecordApplyResult }
  /** The staged snapshot has to be installed now. */
  | { readonly kind: 'install'; readonly note: InstallNote }
  /** The replica continues under the identity that it gave to `renew`. */
  | { readonly kind: 'renewed' }
  | { readonly kind: 'other' };

/** Hooks for tests, called before a record is applied and after a tombstone is collected. */
export interface LedgerHooks {
  applying(record: StoreRecord, state: State): void;
  collected(tombstone: Write): void;
}

/** What the replay of a journal has found. A new disk has an empty state and no identity. */
export interface RecoveredState {
  readonly state: State;
  readonly identity: ReplicaIdentity | undefined;
}

export interface LedgerOptions {
  readonly group: number;
  readonly append: (bytes: Uint8Array) => void;
  readonly recovered?: RecoveredState | undefined;
  readonly watch?: LedgerHooks | undefined;
  readonly buffers?: BufferLimits | undefined;
}

type Appended = { readonly encoded: EncodedRecord } | { readonly note: JournalNote };

/**
 * A replica's state and the journal that leads to it. A record is appended first, and applied once it is
 * durable. So whatever a client can see is on this disk, and a replay of the journal gives the same state.
 */
export class Ledger {
  readonly group: number;
  readonly buffers: BufferLimits;
  readonly clock = new HybridClock();
  readonly #append: (bytes: Uint8Array) => void;
  readonly #watch: LedgerHooks | undefined;
  /** The entries that the journal has not yet made durable, in order. */
  readonly #appended = new IndexedQueue<Appended>();
  #state: State;
  #delivery: CausalDelivery;
  #identity: ReplicaIdentity | undefined;
  #diskRefusal: DiskRefusal;
  #isInstalling = false;

  constructor({ group, append, recovered, watch, buffers = limits }: LedgerOptions) {
    this.group = group;
    this.buffers = buffers;
    this.#append = append;
    this.#watch = watch;
    this.#identity = recovered?.identity;
    this.#state = recovered?.state ?? new State();
    this.#delivery = this.#startDelivery();
  }

  get state(): State {
    return this.#state;
  }

  get delivery(): CausalDelivery {
    return this.#delivery;
  }

  /** Undefined before the first start of a new disk. */
  get identity(): ReplicaIdentity | undefined {
    return this.#identity;
  }

  /** The identity of this replica, which has started. */
  get own(): ReplicaIdentity {
    return must(this.#identity, 'an identity once started');
  }

  /** The sequence of this incarnation's last record, durable or not. */
  get ownSequence(): number {
    return versionVectorEntryOf(this.#delivery.accepted, this.own.origin);
  }

  get diskRefusal(): DiskRefusal {
    return this.#diskRefusal;
  }

  /** Whether a snapshot or an identity is about to take effect. Nothing is accepted or collected then. */
  get isInstalling(): boolean {
    return this.#isInstalling;
  }

  get takesRecords(): boolean {
    return this.#diskRefusal === undefined && !this.#isInstalling;
  }

  onDisk(refusal: DiskRefusal): void {
    this.#diskRefusal = refusal;
  }

  /** The id and the timestamp of this incarnation's next record. */
  nextHead(wallMs: number): Pick<StoreRecord, 'group' | 'origin' | 'sequence' | 'stamp'> {
    const stamp = this.clock.next(wallMs);
    return { group: this.group, origin: this.own.origin, sequence: this.ownSequence + 1, stamp };
  }

  /** Appends a record of this incarnation. It is sent to the peers from `delivery` (record-sender.ts). */
  write(record: StoreRecord): void {
    assert(!this.#isInstalling, 'nothing is written during an installation');
    const encoded = { record, bytes: encodeCausalRecord(record) };
    this.#delivery.accept(encoded);
    this.#appendRecord(encoded);
  }

  /** Appends a record from a peer, as soon as its dependencies have been appended. */
  receive(encoded: EncodedRecord): DeliveryResult {
    return this.#delivery.receive(encoded, this.#appendRecord);
  }

  /** Handles the oldest pending append, which has become durable. */
  applyNextDurable(): DurableEntry {
    const appended = this.#appended.shift();
    if ('note' in appended) return this.#onNoteDurable(appended.note);

    const encoded = this.#delivery.nextDurable();
    assert(encoded === appended.encoded, 'records become durable in the order of the journal');
    const { record } = encoded;
    this.#watch?.applying(record, this.#state);
    return { kind: 'record', record, applied: this.#state.apply(record) };
  }

  appendNote(note: JournalNote): void {
    this.#appended.push({ note });
    this.#append(encodeJournalNote(note));
  }

  /** Begins an incarnation at the start of the process. */
  begin(identity: ReplicaIdentity, initialMembers: readonly string[] | undefined): void {
    this.#identity = identity;
    this.appendNote({ note: 'identity', ...identity });
    if (initialMembers === undefined) return;

    this.#state.members.addInitial(initialMembers);
    this.appendNote({ note: 'initial-members', addresses: initialMembers });
  }

  /** Changes the identity of a running replica, once the records of the present one are durable. */
  renew(identity: ReplicaIdentity): void {
    this.#isInstalling = true;
    this.appendNote({ note: 'identity', ...identity });
  }

  /** Takes no records until the note is durable, and `endInstall` has been called. */
  beginInstall(note: InstallNote): void {
    this.#isInstalling = true;
    this.appendNote(note);
  }

  /** Continues with a merged state, or with the present one, to which a partial snapshot has been added. */
  endInstall(state: State): void {
    this.#isInstalling = false;
    if (state === this.#state) {
      this.#delivery.skipToState();
      this.clock.follow(state.stampMax);
    } else {
      this.#state = state;
      this.#delivery = this.#startDelivery();
    }
  }

  assertInvariants(): void {
    const { applied, claims } = this.#state;
    assert(dominatesVector(this.#delivery.accepted, applied), 'an applied record is in the journal');
    assert(dominatesVector(applied, claims.stable), 'a stable record is applied');
  }

  #startDelivery(): CausalDelivery {
    this.clock.follow(this.#state.stampMax);
    this.#state.table.onCollected = this.#watch?.collected;
    return new CausalDelivery(this.#state, this.buffers);
  }

  readonly #appendRecord = (encoded: EncodedRecord): void => {
    this.clock.follow(encoded.record.stamp);
    this.#appended.push({ encoded });
    this.#append(encoded.bytes);
  };

  #onNoteDurable(note: JournalNote): DurableEntry {
    if (note.note === 'add-partial' || note.note === 'merge') return { kind: 'install', note };

    const isRenewal = note.note === 'identity' && note.origin !== this.own.origin;
    if (!isRenewal) return { kind: 'other' };

    this.#identity = note;
    this.#isInstalling = false;
    return { kind: 'renewed' };
  }
}
