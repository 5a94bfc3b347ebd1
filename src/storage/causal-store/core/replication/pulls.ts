import type { Prng } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { encodePull, replicaMessageKinds } from '../../messages.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';

export interface PullsParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly antiEntropyMs: number;
  readonly prng: Prng;
}

/**
 * Anti-entropy. A replica pulls from each peer when their link opens, and then once in every period. A pull
 * has the replica's vector, and the peer responds with what that lacks.
 */
export class Pulls {
  readonly #parts: PullsParts;

  constructor(parts: PullsParts) {
    this.#parts = parts;
  }

  /** The earliest time at which a pull is due. */
  get dueMs(): number {
    const { ledger, peers } = this.#parts;
    let dueMs = Number.POSITIVE_INFINITY;
    if (ledger.isInstalling) return dueMs;

    for (const peer of peers) dueMs = Math.min(dueMs, peer.pullAtMs);
    return dueMs;
  }

  sendDue(nowMs: number): void {
    const { ledger, peers } = this.#parts;
    if (ledger.isInstalling) return;

    for (const peer of peers) if (peer.pullAtMs <= nowMs) this.#send(peer, nowMs);
  }

  /** Pulls again from all peers, because the records that they have sent meanwhile were dropped. */
  repeatAll(nowMs: number): void {
    for (const { receiving } of this.#parts.peers) receiving.pullAgain(nowMs);
  }

  /** Schedules the first pull after a silence. One that was long enough to be a cut delays it by a period. */
  onSilenceEnded({ receiving }: Peer, silenceMs: number, nowMs: number): void {
    if (silenceMs <= limits.cutMs) {
      receiving.pullAtOnce();
      return;
    }

    const { antiEntropyMs, prng } = this.#parts;
    const { healPeriodsMin, healPeriodsMax } = limits;
    const periods = healPeriodsMin + (healPeriodsMax - healPeriodsMin) * prng.fraction();
    receiving.becomeHealing(nowMs + antiEntropyMs * periods);
  }

  #send({ address, receiving }: Peer, nowMs: number): void {
    const { ledger, effects, antiEntropyMs, prng } = this.#parts;
    effects.report({ type: 'exchange', peer: address, isFirstAfterCut: receiving.state === 'healing' });

    // Records that wait for their dependencies could leave no room for those that are pulled again.
    if (receiving.hasGap) ledger.delivery.dropHeld();
    const jitter = 0.8 + 0.4 * prng.fraction();
    receiving.becomeStreaming(nowMs + antiEntropyMs * jitter);

    const accepted = receiving.wantsWhole ? new Map() : ledger.delivery.accepted;
    effects.send(address, replicaMessageKinds.pull, encodePull({ epoch: receiving.epoch, accepted }));
  }
}
