import { drive, must } from '../../../foundation/std/index.ts';
import { DiskHealth } from '../../journal/index.ts';
import type { ReplicaEffect, ReplicaEvent, Report } from '../core/events.ts';
import type {
  Change,
  ChangeResult,
  ProposalResult,
  ReadResult,
  ReceivedSnapshot,
  RequestCorrelationHandle,
} from '../core/raft/effects.ts';
import { Replica } from '../core/replica.ts';
import { type LogBuffers, limits } from '../limits.ts';
import {
  decodeRaftMessage,
  encodeRaftMessage,
  identityAnnouncedBy,
  type RaftMessage,
} from '../messages.ts';
import { encodeRaftJournalRecord, type RaftJournalRecord } from '../records.ts';
import { createSnapshotSource, SnapshotReader } from '../snapshot.ts';
import { collectChunks, InMemoryReplicaJournal } from './core-disk.ts';
import { ListStateMachine } from './list-machine.ts';

export type OmitTimestamp<E> = E extends ReplicaEvent ? Omit<E, 'nowMs'> : never;

/** A message in flight between two replicas. */
export type MessageInFlight = { readonly from: string; readonly to: string } & (
  | { readonly type: 'message'; readonly kind: number; readonly payload: Uint8Array }
  | { readonly type: 'snapshot'; readonly received: ReceivedSnapshot }
);

export interface ManuallySteppedRaftOptions {
  readonly buffers?: Partial<LogBuffers>;
  /** The initial contents of each replica's journal, by address. */
  readonly journals?: Readonly<Record<string, readonly RaftJournalRecord[]>>;
  readonly recallPatienceMs?: number;
}

/** A replica that is up. */
interface Incarnation {
  readonly replica: Replica;
  readonly list: ListStateMachine;
  readonly step: (event: ReplicaEvent) => void;
}

/**
 * Raft replicas without I/O. The test controls time, the disks and the network: nothing becomes durable or is
 * delivered until the test triggers it. Only announcements of a log's identity arrive at once. Ids follow
 * the order of the addresses, from 1.
 */
export class ManuallySteppedRaftNetwork {
  nowMs = 0;
  readonly addresses: string[];
  /** Messages in flight, oldest first. */
  parcels: MessageInFlight[] = [];
  readonly reports: (Report & { readonly at: string })[] = [];
  readonly answers = new Map<RequestCorrelationHandle, ProposalResult | ReadResult | ChangeResult>();
  readonly buffers: LogBuffers;
  /** The replicas that announce an earlier log version, with that version. 0.10.0 announces 0. */
  readonly olderReplicas = new Map<string, number>();
  readonly #options: ManuallySteppedRaftOptions;
  readonly #disks = new Map<string, InMemoryReplicaJournal>();
  readonly #incarnations = new Map<string, Incarnation>();
  /** Pending disk operations of each replica, other than appends. */
  readonly #pendingDiskWork = new Map<string, ('save-snapshot' | 'note-doubt')[]>();
  readonly #links = new Set<string>();
  readonly #initialSize: number;
  #logIds = 0;

  constructor(addresses: readonly string[], options: ManuallySteppedRaftOptions = {}) {
    this.addresses = [...addresses];
    this.#initialSize = addresses.length;
    this.#options = options;
    this.buffers = { ...limits, ...options.buffers };
    for (const address of addresses) {
      const records = (options.journals?.[address] ?? []).map(encodeRaftJournalRecord);
      const disk = this.disk(address);
      disk.records = records;
      disk.durable = records.length;
    }
  }

  /** Returns a network whose replicas (all, or the given ones) are up, linked and recovered. */
  static ready(
    addresses: readonly string[],
    options?: ManuallySteppedRaftOptions,
    up: readonly string[] = addresses,
  ): ManuallySteppedRaftNetwork {
    const network = new ManuallySteppedRaftNetwork(addresses, options);
    for (const address of up) network.start(address);
    network.settle();
    return network;
  }

  replica(address: string): Replica {
    return must(this.#incarnations.get(address), `${address}, up`).replica;
  }

  texts(address: string): readonly string[] {
    return must(this.#incarnations.get(address), `${address}, up`).list.texts;
  }

  isUp(address: string): boolean {
    return this.#incarnations.has(address);
  }

  disk(address: string): InMemoryReplicaJournal {
    const disk = this.#disks.get(address) ?? new InMemoryReplicaJournal();
    this.#disks.set(address, disk);
    return disk;
  }

  /**
   * Replays a replica's journal, and connects it to all running replicas. A replica that joins later is
   * configured with the earlier replicas as members.
   */
  start(address: string): void {
    const { recallPatienceMs = limits.recallPatienceMs } = this.#options;
    if (!this.addresses.includes(address)) this.addresses.push(address);
    const members = this.addresses.slice(0, Math.max(this.#initialSize, this.idOf(address)));
    const list = new ListStateMachine();
    const replica = new Replica({
      id: this.idOf(address),
      seats: members.map((member) => ({ id: this.idOf(member), address: member, isVoter: true })),
      seed: this.idOf(address),
      newLogId: () => ++this.#logIds,
      machine: list,
      disk: new DiskHealth(limits.flushOverdueMs),
      buffers: this.buffers,
      recallPatienceMs,
    });
    const condition = this.disk(address).replay(replica);
    const step = drive(replica, (effect) => this.#run(address, effect));
    this.#incarnations.set(address, { replica, list, step });
    this.do(address, { type: 'start', condition });
    for (const other of this.addresses)
      if (other !== address && this.isUp(other)) this.link(address, other);
  }

  /** Cuts a replica's power. */
  crash(address: string): void {
    for (const other of this.addresses) if (other !== address) this.cut(address, other);
    this.#incarnations.delete(address);
    this.#pendingDiskWork.delete(address);
    this.disk(address).powerCut();
  }

  idOf(address: string): number {
    return this.addresses.indexOf(address) + 1;
  }

  do(address: string, event: OmitTimestamp<ReplicaEvent>): void {
    this.#incarnations.get(address)?.step({ ...event, nowMs: this.nowMs } as ReplicaEvent);
  }

  link(one: string, two: string): void {
    this.#links.add(nameOfLink(one, two));
    this.do(one, { type: 'link-up', address: two });
    this.do(two, { type: 'link-up', address: one });
  }

  /** Cuts a link. Messages in flight are lost. */
  cut(one: string, two: string): void {
    if (!this.#links.delete(nameOfLink(one, two))) return;
    this.parcels = this.parcels.filter(({ from, to }) => nameOfLink(from, to) !== nameOfLink(one, two));
    this.do(one, { type: 'link-down', address: two });
    this.do(two, { type: 'link-down', address: one });
  }

  isolate(address: string): void {
    for (const other of this.addresses) if (other !== address) this.cut(address, other);
  }

  /** Completes all pending disk operations of a replica. */
  sync(address: string): void {
    const disk = this.disk(address);
    const records = disk.undurable;
    disk.durable += records;
    if (records > 0) this.do(address, { type: 'durable', records });
    for (const wish of this.#pendingDiskWork.get(address)?.splice(0) ?? []) {
      if (wish === 'note-doubt') {
        disk.isDoubted = true;
        this.do(address, { type: 'doubt-noted' });
      } else {
        this.shorten(address);
        this.do(address, { type: 'snapshot-saved' });
      }
    }
  }

  /** Compacts a replica's whole journal into a snapshot. */
  shorten(address: string): void {
    const replica = this.replica(address);
    const { index } = replica.applied;
    this.disk(address).shorten(replica, this.buffers);
    this.do(address, { type: 'shortened', index });
  }

  /** Returns the snapshot that a leader sends to a follower that lacks compacted entries. */
  snapshotOf(address: string): ReceivedSnapshot {
    const reader = new SnapshotReader();
    const replica = this.replica(address);
    for (const chunk of collectChunks(createSnapshotSource(replica, this.buffers, false)))
      reader.take(chunk);
    return { term: replica.state.term, head: must(reader.head, 'a whole snapshot'), chunks: reader.chunks };
  }

  deliver(parcel: MessageInFlight): void {
    const { from, to } = parcel;
    if (parcel.type === 'message') {
      this.do(to, { type: 'message', from, kind: parcel.kind, payload: parcel.payload });
      return;
    }
    this.do(to, { type: 'snapshot-received', from, received: parcel.received });
    this.do(from, { type: 'snapshot-sent', to });
  }

  /** Removes and returns the messages in flight from one replica to another. */
  take(from: string, to: string): MessageInFlight[] {
    const isTheirs = (parcel: MessageInFlight): boolean => parcel.from === from && parcel.to === to;
    const taken = this.parcels.filter(isTheirs);
    this.parcels = this.parcels.filter((parcel) => !isTheirs(parcel));
    return taken;
  }

  /** Syncs the disks and delivers all messages until the network is idle. */
  settle(delivered: (parcel: MessageInFlight) => void = () => {}): void {
    for (let round = 0; round < 10_000; round++) {
      for (const address of this.#incarnations.keys()) this.sync(address);
      const parcel = this.parcels.shift();
      if (parcel === undefined) return;
      delivered(parcel);
      this.deliver(parcel);
    }
    throw new Error('The replicas do not come to rest.');
  }

  /** Advances time to this replica's next wake-up, and wakes only it. */
  wake(address: string): void {
    this.nowMs = Math.max(this.nowMs, this.replica(address).wakeAtMs);
    this.do(address, { type: 'wake' });
  }

  /** Runs all replicas for `ms`, with disks and a network that take no time. */
  pass(ms: number): void {
    const untilMs = this.nowMs + ms;
    for (let turn = 0; turn < 100_000; turn++) {
      this.settle();
      const wakeAtMs = Math.min(...[...this.#incarnations.values()].map(({ replica }) => replica.wakeAtMs));
      if (wakeAtMs > untilMs) {
        this.nowMs = untilMs;
        return;
      }
      this.nowMs = Math.max(this.nowMs, wakeAtMs);
      for (const [address, { replica }] of this.#incarnations) {
        if (replica.wakeAtMs <= this.nowMs) this.do(address, { type: 'wake' });
      }
    }
    throw new Error(`Time stands still at ${this.nowMs} ms: a replica keeps asking to be woken.`);
  }

  /**
   * Advances time until this replica becomes a candidate. It may wake earlier for other reasons, or never
   * become one.
   */
  stand(address: string): void {
    const { length } = this.reports;
    const hasStood = (): boolean => this.reports.slice(length).some(({ type }) => type === 'election');
    for (let times = 0; times < 5 && !hasStood(); times++) {
      if (!this.replica(address).state.isBallotDurable) this.sync(address);
      this.wake(address);
    }
  }

  /**
   * Makes this replica a candidate before the others. If it is elected, its first entry is still in flight.
   */
  elect(address: string, delivered: (parcel: MessageInFlight) => void = () => {}): void {
    this.stand(address);
    for (let votes = 0; votes < 1_000; votes++) {
      for (const each of this.#incarnations.keys()) this.sync(each);
      const at = this.parcels.findIndex((parcel) =>
        /vote$/.test(decodeMessageInFlight(parcel)?.kind ?? ''),
      );
      if (at < 0) return;
      for (const parcel of this.parcels.splice(at, 1)) {
        delivered(parcel);
        this.deliver(parcel);
      }
    }
    throw new Error(`The election of ${address} does not end.`);
  }

  /**
   * Proposes a text. The text also serves as the request's id, unless one is given; the response is stored
   * under that id.
   */
  propose(address: string, text: string, request = '', requester: RequestCorrelationHandle = text): void {
    this.do(address, { type: 'propose', proposal: { requester, command: Buffer.from(text), request } });
    this.do(address, { type: 'flush' });
  }

  read(address: string, requester: RequestCorrelationHandle): void {
    this.do(address, { type: 'read', requester });
    this.do(address, { type: 'flush' });
  }

  change(
    address: string,
    change: Change,
    requester: RequestCorrelationHandle = `${change.kind} r${change.id}`,
  ): void {
    this.do(address, { type: 'change', requester, change });
    this.do(address, { type: 'flush' });
  }

  #run(at: string, effect: ReplicaEffect): void {
    switch (effect.type) {
      case 'append':
        this.disk(at).records.push(effect.record);
        break;
      case 'send': {
        const { to, kind, payload } = effect;
        if (!this.#links.has(nameOfLink(at, to))) break;

        const parcel = { type: 'message', from: at, to, kind, payload } as const;
        const { sender, message } = decodeRaftMessage(kind, payload);
        const mark = this.olderReplicas.get(at);
        if (identityAnnouncedBy(message) === undefined) this.parcels.push(parcel);
        else if (mark === undefined) this.deliver(parcel);
        else this.deliver({ ...parcel, payload: encodeRaftMessage(message, { ...sender, mark }) });
        break;
      }
      case 'send-snapshot':
        this.parcels.push({
          type: 'snapshot',
          from: at,
          to: effect.to,
          received: this.snapshotOf(at),
        });
        break;
      case 'save-snapshot':
      case 'note-doubt':
        this.#pendingDiskWork.set(at, [...(this.#pendingDiskWork.get(at) ?? []), effect.type]);
        break;
      case 'clear-doubt':
        this.disk(at).isDoubted = false;
        this.do(at, { type: 'doubt-cleared' });
        break;
      case 'answer':
      case 'read-answer':
      case 'change-answer':
        this.answers.set(effect.requester, effect.answer);
        break;
      case 'report':
        this.reports.push({ ...effect.report, at });
        break;
      case 'diverged':
        throw new Error(`${at} has diverged at entry ${effect.index}.`);
      case 'status':
        break;
    }
  }
}

function nameOfLink(one: string, two: string): string {
  return [one, two].sort().join(' ');
}

export function decodeMessageInFlight(parcel: MessageInFlight): RaftMessage | undefined {
  return parcel.type === 'message' ? decodeRaftMessage(parcel.kind, parcel.payload).message : undefined;
}
