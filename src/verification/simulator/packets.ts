import type { Prng } from '../../foundation/std/index.ts';
import type { NetworkLinkTable } from './links.ts';
import type { NetworkProfile } from './profile.ts';
import type { ScheduledEventOwner, VirtualTimeline } from './timeline.ts';
import type { TraceRecorder } from './trace.ts';

/** A host as the sender or receiver of packets. */
export interface PacketEndpoint {
  readonly index: number;
  readonly name: string;
  /** The delay or loss that faults injected through `host.faults` cause between this host and `peer`. */
  disturbance(peer: PacketEndpoint): { readonly delayMs: number; readonly drop: boolean } | undefined;
}

/** The latency from a host to itself. Such packets are never lost or reordered. */
const loopbackUs = 20;

/**
 * Carries the packets of both datagrams and byte streams. Packets have a seeded latency, and may be lost,
 * duplicated or reordered. A clogged (stalled) link holds them back, and a partitioned link drops them.
 */
export class PacketNetwork {
  profile: NetworkProfile;
  readonly #timeline: VirtualTimeline;
  readonly #world: ScheduledEventOwner;
  readonly #prng: Prng;
  readonly #links: NetworkLinkTable;
  readonly #recorder: TraceRecorder;

  constructor(options: {
    readonly timeline: VirtualTimeline;
    readonly world: ScheduledEventOwner;
    readonly prng: Prng;
    readonly links: NetworkLinkTable;
    readonly recorder: TraceRecorder;
    readonly profile: NetworkProfile;
  }) {
    this.#timeline = options.timeline;
    this.#world = options.world;
    this.#prng = options.prng;
    this.#links = options.links;
    this.#recorder = options.recorder;
    this.profile = options.profile;
  }

  /**
   * Sends a packet, which `details` describes in the trace. `arrive` is called once, twice if the packet is
   * duplicated, or never if it is lost.
   */
  send(from: PacketEndpoint, to: PacketEndpoint, details: string, arrive: () => void): void {
    const what = `${from.name}->${to.name} ${details}`;
    if (from === to) {
      this.#arriveAfter(loopbackUs, to, what, arrive);
      return;
    }

    const extraUs = this.#disturbedUs(from, to);
    const link = this.#links.link(from.index, to.index);
    const profile = this.profile;

    if (link.cuts > 0 || extraUs === undefined) {
      this.#recorder.record(from.name, 'cut', what);
      return;
    }
    if (this.#happens(profile.lossChance)) {
      this.#recorder.record(from.name, 'lost', what);
      return;
    }

    this.#recorder.record(from.name, 'send', what);
    const nowUs = this.#timeline.nowUs;
    let arrivalUs = Math.max(nowUs, link.cloggedUntilUs) + this.#latencyUs() + extraUs;
    if (this.#happens(profile.reorderChance)) {
      arrivalUs += this.#extraDelayUs();
    } else {
      arrivalUs = Math.max(arrivalUs, link.lastArrivalUs);
      link.lastArrivalUs = arrivalUs;
    }

    this.#arriveAfter(arrivalUs - nowUs, to, what, arrive);
    if (this.#happens(profile.duplicateChance)) {
      this.#arriveAfter(arrivalUs - nowUs + this.#extraDelayUs(), to, what, arrive);
    }
  }

  #arriveAfter(delayUs: number, to: PacketEndpoint, what: string, arrive: () => void): void {
    this.#timeline.at(this.#world, delayUs, () => {
      this.#recorder.record(to.name, 'arrive', what);
      arrive();
    });
  }

  /** Returns undefined if an injected fault drops the packet. */
  #disturbedUs(from: PacketEndpoint, to: PacketEndpoint): number | undefined {
    const outward = from.disturbance(to);
    const inward = to.disturbance(from);
    if (outward === undefined && inward === undefined) return 0;
    if (outward?.drop === true || inward?.drop === true) return undefined;
    return Math.ceil(((outward?.delayMs ?? 0) + (inward?.delayMs ?? 0)) * 1000);
  }

  #latencyUs(): number {
    const { latencyMsMin, latencyMsMax } = this.profile;
    return 1 + Math.round((latencyMsMin + (latencyMsMax - latencyMsMin) * this.#prng.fraction()) * 1000);
  }

  #extraDelayUs(): number {
    return this.#prng.below(this.profile.strayMsMax * 1000 + 1);
  }

  #happens(chance: number): boolean {
    return chance > 0 && this.#prng.chance(chance);
  }
}
