import { drive } from '../../../foundation/std/index.ts';
import type { ReplicaEffect } from '../core/effects.ts';
import type { ReplicaEvent } from '../core/events.ts';
import { CausalReplicaCore } from '../core/replica.ts';
import type { Report } from '../core/reports.ts';
import type { CausalStoreResult } from '../core/results.ts';
import { limits } from '../limits.ts';
import { replicaMessageKinds } from '../messages.ts';

type EventWithoutTime = ReplicaEvent extends infer E
  ? E extends ReplicaEvent
    ? Omit<E, 'nowMs' | 'wallMs'>
    : never
  : never;

interface Message {
  readonly from: string;
  readonly to: string;
  readonly kind: number;
  readonly payload: Uint8Array;
}

/**
 * Replica cores without drivers. The test controls time, the disks and the network: nothing becomes durable
 * or arrives until it says so.
 */
export class ManuallySteppedReplicaNetwork {
  nowMs = 0;
  /** Messages in flight, oldest first. */
  readonly messages: Message[] = [];
  readonly reports: (Report & { readonly at: string })[] = [];
  readonly answers = new Map<unknown, CausalStoreResult>();
  /** The number of appends that are not durable yet, by address. */
  readonly undurable = new Map<string, number>();
  /** The links that replicas asked to close. */
  readonly cutOff: { readonly at: string; readonly peer: string }[] = [];
  readonly #replicas = new Map<string, CausalReplicaCore>();
  readonly #steps = new Map<string, (event: ReplicaEvent) => void>();

  /** Ids are assigned sequentially from `idsFrom` instead of at random. */
  constructor(addresses: readonly string[], idsFrom = 0) {
    let ids = idsFrom;
    const newId = (): string => (++ids).toString(16).padStart(16, '0');
    for (const address of addresses) {
      const { causalWaitMs, antiEntropyMs } = limits;
      const options = {
        address,
        initialMembers: addresses,
        group: 0,
        causalWaitMs,
        antiEntropyMs,
        seed: 1,
        newId,
      };
      const replica = new CausalReplicaCore(options);
      this.#replicas.set(address, replica);
      this.#steps.set(
        address,
        drive(replica, (effect) => this.#run(address, effect)),
      );
      this.do(address, { type: 'start' });
      this.sync(address);
    }
  }

  replica(address: string): CausalReplicaCore {
    return this.#replicas.get(address) as CausalReplicaCore;
  }

  do(address: string, event: EventWithoutTime): void {
    this.#steps.get(address)?.({ ...event, nowMs: this.nowMs, wallMs: this.nowMs } as ReplicaEvent);
  }

  /** Makes all of a replica's appends durable. */
  sync(address: string): void {
    const appends = this.undurable.get(address) ?? 0;
    this.undurable.set(address, 0);
    if (appends > 0) this.do(address, { type: 'durable', appends });
  }

  /** Reports to both sides that their link is up. */
  link(one: string, two: string): void {
    this.do(one, {
      type: 'peer-up',
      address: two,
      startStamp: this.replica(two).parts.ownRemoval.startStamp,
    });
    this.do(two, {
      type: 'peer-up',
      address: one,
      startStamp: this.replica(one).parts.ownRemoval.startStamp,
    });
  }

  /** Takes the next batch of records for a peer from its sender, as a link with spare capacity would. */
  pump(from: string, to: string): Message | undefined {
    const payload = this.replica(from).parts.recordSender.nextBatchFor(to);
    if (payload === undefined || payload === 'too-far-behind') return undefined;
    return { from, to, kind: replicaMessageKinds.records, payload };
  }

  deliver({ from, to, kind, payload }: Message): void {
    this.do(to, { type: 'message', from, kind, payload });
  }

  /** Syncs the disks and delivers all messages and records until the network is idle. */
  settle(): void {
    for (let round = 0; round < 100; round++) {
      const moved = [...this.messages.splice(0), ...this.#batches()];
      for (const message of moved) this.deliver(message);
      for (const address of this.#replicas.keys()) this.sync(address);
      if (moved.length === 0 && this.messages.length === 0) return;
    }
    throw new Error('The replicas do not come to rest.');
  }

  wait(ms: number): void {
    this.nowMs += ms;
    for (const address of this.#replicas.keys()) this.do(address, { type: 'wake' });
  }

  #batches(): Message[] {
    const addresses = [...this.#replicas.keys()];
    return addresses.flatMap((from) =>
      addresses.flatMap((to) => (from === to ? [] : (this.pump(from, to) ?? []))),
    );
  }

  #run(at: string, effect: ReplicaEffect): void {
    if (effect.type === 'append') this.undurable.set(at, (this.undurable.get(at) ?? 0) + 1);
    else if (effect.type === 'send') this.messages.push({ ...effect, from: at });
    else if (effect.type === 'respond') this.answers.set(effect.id, effect.result);
    else if (effect.type === 'report') this.reports.push({ ...effect.report, at });
    else if (effect.type === 'disconnect') this.cutOff.push({ at, peer: effect.peer });
  }
}
