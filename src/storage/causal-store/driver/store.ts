import type { Connection, ConnectionHandlers, Host, Timer } from '../../../foundation/host/index.ts';
import { drive, HoldfastError, must, type Observe } from '../../../foundation/std/index.ts';
import { type MessageTraces, parseAddress } from '../../../network/link/index.ts';
import { AppendQueue, DiskHealth, type Journal } from '../../journal/index.ts';
import { stampTicksPerMs } from '../core/data/clock.ts';
import { versionOf } from '../core/data/record.ts';
import type { Page } from '../core/data/sorted-keys.ts';
import type { ReplicaEffect } from '../core/effects.ts';
import type { CausalStoreRequest, ReplicaEvent } from '../core/events.ts';
import { describeExclusion } from '../core/membership/exclusion.ts';
import type { CausalReplicaCore } from '../core/replica.ts';
import type { CausalStoreResult, ViewChangeResult } from '../core/results.ts';
import { limits } from '../limits.ts';
import type { QuarantinedWrites } from '../replacing-joins/quarantine.ts';
import { saveQuarantine } from '../replacing-joins/quarantine-file.ts';
import { decodeToken, encodeCausalToken } from '../token.ts';
import { JournalCompactor } from './compactor.ts';
import { PeerLinks } from './peers.ts';
import type { KeyVersion, StoreEvent, StoreResult } from './results.ts';

type KeyRequest = {
  readonly key: string;
  /** The last token that the client received; initially the empty string. */
  readonly token: string;
};

/** The durability options of a write. */
type Keeping = {
  /** The number of disks, including this one, that must have the write before it is confirmed. */
  readonly copies?: number | undefined;
  /** The W3C `traceparent` of the trace that records the write's replication. */
  readonly traceparent?: string | undefined;
};

export interface CausalStoreDependencies {
  readonly host: Host;
  readonly replica: CausalReplicaCore;
  readonly journal: Journal | undefined;
  /** Size of the snapshot that the journal started from. */
  readonly snapshotBytes: number;
  readonly folder: string | undefined;
  /** Writes that 0.8.0 or earlier quarantined, and that are not in a file yet. */
  readonly quarantines: readonly QuarantinedWrites[];
  readonly address: string;
  readonly name: string | undefined;
  readonly session: string;
  readonly clusterKey: string | undefined;
  readonly traces: MessageTraces;
  /** False for a store that has no other replicas: it has no links. */
  readonly hasPeers: boolean;
  readonly observe: Observe<StoreEvent>;
}

/** A running replica of the causal store: its core, journal, links and clock. */
export class CausalStore {
  readonly #parts: CausalStoreDependencies;
  readonly #replica: CausalReplicaCore;
  readonly #group: number;
  readonly #appends: AppendQueue;
  readonly #peers: PeerLinks | undefined;
  readonly #compactor: JournalCompactor | undefined;
  readonly #step: (event: ReplicaEvent) => void;
  readonly #disk = new DiskHealth(limits.flushOverdueMs);
  #timer: Timer | undefined;
  #timerMs = Number.POSITIVE_INFINITY;
  #unsavedQuarantines = 0;
  #isClosed = false;

  constructor(parts: CausalStoreDependencies) {
    this.#parts = parts;
    const { host, replica, journal, address, session, clusterKey, traces, observe } = parts;
    this.#replica = replica;
    this.#group = replica.ledger.group;
    this.#step = drive(replica, (effect) => this.#run(effect));
    this.#appends = new AppendQueue({
      clock: host.clock,
      journal,
      onDurable: (appends) => {
        this.#disk.flushed(appends);
        this.#do({ type: 'durable', appends });
        this.#peers?.resumeSnapshots();
      },
      onRefusing: (refusing) => this.#do({ type: 'disk', refusing }),
    });
    if (journal !== undefined) {
      const failed = (message: string): void => observe({ type: 'journal-snapshot-failed', message });
      const { snapshotBytes } = parts;
      const { ledger } = replica;
      const scanned = (): void => this.#do({ type: 'journal-scanned' });
      this.#compactor = new JournalCompactor({
        clock: host.clock,
        journal,
        ledger,
        mustWait: () => replica.parts.snapshotReceiver.isReceiving || this.#unsavedQuarantines > 0,
        snapshotBytes,
        failed,
        scanned,
      });
    }
    if (!parts.hasPeers) return;
    this.#peers = new PeerLinks({
      host,
      address,
      name: parts.name,
      startStamp: () => replica.parts.ownRemoval.startStamp,
      session,
      clusterKey,
      traces,
      queueBytesMax: replica.ledger.buffers.linkQueueBytesMax,
      observe: (event) => observe({ type: 'link', event }),
      listener: {
        up: (peer, startStamp) => this.#do({ type: 'peer-up', address: peer, startStamp }),
        down: (peer) => this.#do({ type: 'peer-down', address: peer }),
        silent: (peer) => this.#do({ type: 'peer-silent', address: peer, silentMs: limits.cutMs }),
        heard: (peer) => this.#do({ type: 'peer-heard', address: peer }),
        paused: (pausedMs) => this.#do({ type: 'paused', pausedMs }),
        message: (from, kind, payload) => this.#do({ type: 'message', from, kind, payload }),
        snapshotBegins: (incoming) => {
          this.#do({ type: 'snapshot-begins', incoming });
          return replica.parts.snapshotReceiver.isIncoming(incoming);
        },
        canStage: () => (journal?.queuedBytes ?? 0) < limits.stageQueueBytesMax,
        snapshotChunk: (incoming, chunk) => this.#do({ type: 'snapshot-chunk', incoming, chunk }),
        snapshotLost: (incoming) => this.#do({ type: 'snapshot-lost', incoming }),
        snapshotSent: (to, scan) => this.#do({ type: 'snapshot-sent', to, scan }),
        nextBatch: (peer) => replica.parts.recordSender.nextBatchFor(peer),
        behind: (peer) => this.#do({ type: 'peer-behind', address: peer }),
      },
    });
  }

  /** Starts the replica. Call it once, right after construction. */
  start(): void {
    this.#do({ type: 'start' });
    this.#keepLinks();
    for (const quarantine of this.#parts.quarantines) this.#saveQuarantine(quarantine);
  }

  /** The core, for checkers and metrics. It must not be changed. */
  get replica(): CausalReplicaCore {
    return this.#replica;
  }

  /**
   * Reads a key. If the replica has applied the token's dependencies, `done` is called at once. Otherwise it
   * is called later, with `uncovered` if they do not arrive within `causalWaitMs`.
   */
  get(request: KeyRequest, done: (result: StoreResult) => void): void {
    const token = decodeToken(request.token, this.#group);
    const result = token === 'unknown' ? undefined : this.#replica.parts.requests.read(request.key, token);
    if (result !== undefined) done(this.#resultOf(result));
    else this.#request({ kind: 'get', key: request.key, token, id: done });
  }

  /**
   * Writes a key. `done` is called when it is durable on this disk, and on `copies` disks if those confirm in
   * time. `value` must be JSON text. Throws `invalid_argument` for a key or value that is too long.
   */
  put(
    request: KeyRequest & Keeping & { readonly value: string },
    done: (result: StoreResult) => void,
  ): void {
    const { key, value, copies, traceparent } = request;
    checkSizes(key, value);
    this.#parts.traces.begin(traceparent);
    this.#request({
      kind: 'put',
      key,
      value,
      copies,
      token: decodeToken(request.token, this.#group),
      id: done,
    });
  }

  delete(request: KeyRequest & Keeping, done: (result: StoreResult) => void): void {
    const { key, copies, traceparent } = request;
    checkSizes(key, '');
    this.#parts.traces.begin(traceparent);
    this.#request({
      kind: 'delete',
      key,
      copies,
      token: decodeToken(request.token, this.#group),
      id: done,
    });
  }

  /** Lists the keys with a value that begin with `prefix` and sort after `after`, in code-unit order. */
  page(prefix: string, after: string | undefined, most: number): Page {
    return this.#replica.ledger.state.table.page(prefix, after, Math.min(most, limits.pageKeysMax));
  }

  /**
   * Returns a key's local version, regardless of any token. Undefined if no write is known, or its tombstone
   * was collected.
   */
  version(key: string): KeyVersion | undefined {
    const write = this.#replica.ledger.state.table.get(key);
    if (write === undefined) return undefined;
    const { stamp, origin, sequence } = versionOf(write);
    return { value: write.value ?? null, writtenMs: stamp / stampTicksPerMs, life: origin, sequence };
  }

  /** Returns the version vector: how many records of each incarnation have taken effect here. */
  vector(): Record<string, number> {
    return Object.fromEntries(this.#replica.ledger.state.applied);
  }

  /** The members that this replica considers alive, in join order. */
  view(): string[] {
    return this.#replica.view(this.#parts.host.clock.nowMs());
  }

  /** The live members. `problem` says why this replica takes no part, if so, and what to do. */
  status(): { readonly view: readonly string[]; readonly problem: string | undefined } {
    const { peers, ownRemoval } = this.#replica.parts;
    const problem = this.#disk.problem ?? describeExclusion(peers, ownRemoval) ?? this.#copyProblem;
    return { view: this.view(), problem };
  }

  /**
   * False while a blank replica waits for its first copy, or a flush of its disk is overdue. Requests then
   * wait, and may be refused.
   */
  get isReady(): boolean {
    return !this.#replica.parts.requests.awaitsFirstCopy && !this.#disk.isOverdue;
  }

  /** The size of the store, as it counts towards `quotaBytes`. */
  get usedBytes(): number {
    return this.#replica.ledger.state.table.bytes;
  }

  /** The number of members, alive or not, which is the maximum number of copies of a write. */
  get members(): number {
    return this.#replica.ledger.state.members.present().length;
  }

  /** Adds or removes a member. Throws `invalid_argument` if the address is not `host:port`. */
  changeView(address: string, present: boolean, done: (result: ViewChangeResult) => void): void {
    if (present) parseAddress(address);
    this.#do({ type: 'view-change', change: { id: done, address, present } });
    this.#keepLinks();
  }

  /** Takes a connection that a peer has opened. */
  accept(connection: Connection): ConnectionHandlers {
    if (this.#peers !== undefined) return this.#peers.accept(connection);
    connection.destroy();
    return { received: () => {}, closed: () => {} };
  }

  /** Call it when the journal has made records durable, or has free space again. */
  journalMoved(): void {
    this.#appends.retrySoon();
  }

  /** @internal The only copy of the journal was deleted. */
  journalDeleted(): void {
    this.#appends.refuseAll();
  }

  /** Flushes pending writes and closes. Requests in flight get no result. */
  close(done: () => void): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    const { journal } = this.#parts;
    const closeJournal = (): void => (journal === undefined ? done() : journal.close(done));
    if (this.#peers === undefined) closeJournal();
    else this.#peers.close(closeJournal);
  }

  get #copyProblem(): string | undefined {
    const isBlocked = this.#replica.parts.requests.awaitsFirstCopy && this.#parts.journal?.isFull === true;
    return isBlocked ? 'This replica needs more free disk space for its copy of the data.' : undefined;
  }

  #request(request: CausalStoreRequest): void {
    this.#do({ type: 'request', request });
  }

  #do(event: EventWithoutTime): void {
    if (this.#isClosed) return;
    const { clock } = this.#parts.host;
    const nowMs = clock.nowMs();
    this.#step({ nowMs, wallMs: clock.wallMs(), ...event } as ReplicaEvent);
    const hasDiskChanged = this.#disk.check(nowMs, this.#parts.journal?.isFull === true);
    if (hasDiskChanged) this.#parts.observe({ type: 'disk-health', problem: this.#disk.problem });
    // This sends the records that the event has appended or made durable.
    this.#peers?.flushSoon();
    this.#arm();
  }

  #run(effect: ReplicaEffect): void {
    switch (effect.type) {
      case 'append':
        this.#disk.appended();
        this.#appends.append(effect.bytes);
        break;
      case 'respond':
        // A replay must show a write before its acknowledgement.
        this.#parts.host.messages?.readStates();
        (effect.id as (result: StoreResult) => void)(this.#resultOf(effect.result));
        break;
      case 'respond-to-view-change':
        (effect.id as (result: ViewChangeResult) => void)(effect.result);
        this.#keepLinks();
        break;
      case 'send':
        this.#peers?.send(effect.to, effect.kind, effect.payload);
        break;
      case 'send-snapshot':
        this.#peers?.sendSnapshot(effect.to, effect.head, effect.scan);
        break;
      case 'disconnect':
        this.#peers?.disconnect(effect.peer);
        break;
      case 'report':
        this.#parts.observe(effect.report);
        break;
    }
  }

  #resultOf(internal: CausalStoreResult): StoreResult {
    if (!('token' in internal)) return internal;
    return { ...internal, token: encodeCausalToken(this.#group, internal.token) };
  }

  #arm(): void {
    const { clock } = this.#parts.host;
    const wakeAtMs = this.#replica.wakeAtMs;
    if (wakeAtMs >= this.#timerMs) return;
    this.#timer?.cancel();
    this.#timerMs = wakeAtMs;
    this.#timer = clock.setTimer(wakeAtMs - clock.nowMs(), () => {
      this.#timerMs = Number.POSITIVE_INFINITY;
      this.#do({ type: 'wake' });
      this.#keepLinks();
      this.#compactor?.whenDue();
    });
  }

  #keepLinks(): void {
    this.#peers?.keep(this.#replica.contacts());
  }

  #saveQuarantine(quarantine: QuarantinedWrites): void {
    const { host, folder, observe } = this.#parts;
    observe({ type: 'quarantined', writes: quarantine.writes.length });
    this.#unsavedQuarantines++;
    saveQuarantine(quarantine, {
      host,
      folder: must(folder, 'the folder of the journal'),
      isClosed: () => this.#isClosed,
      onFirstFailure: (message) => observe({ type: 'quarantine-failed', message }),
      onSaved: () => {
        this.#unsavedQuarantines--;
        this.#do({ type: 'quarantine-kept', origin: quarantine.origin });
      },
    });
  }
}

function checkSizes(key: string, value: string): void {
  const { keyCharactersMax, valueCharactersMax } = limits;
  if (key.length > keyCharactersMax || value.length > valueCharactersMax) {
    const text = `A key has at most ${keyCharactersMax} characters, a value ${valueCharactersMax}.`;
    throw new HoldfastError('invalid_argument', text);
  }
  if (key.isWellFormed() && value.isWellFormed()) return;
  // A lone surrogate would be changed by encoding it as UTF-8 for the disk and the peers.
  throw new HoldfastError('invalid_argument', 'A key or a value has half a character (a lone surrogate).');
}

type WithoutTime<E> = E extends ReplicaEvent ? Omit<E, 'nowMs' | 'wallMs'> : never;
type EventWithoutTime = WithoutTime<ReplicaEvent>;
