import { createSimulation, type Simulation } from 'holdfast/simulator';
import { must, type Prng } from 'holdfast/std';
import type { CatalogReservationResult } from '../core/events.ts';
import { SimulatedBuyer } from './buyer.ts';
import { CatalogModel } from './ledger.ts';
import { InMemoryLogCluster } from './log-cluster.ts';
import { SimulatedReplica } from './node.ts';

export const initialStock = { Tux: 300, Uno: 200, 'Lego, "large"': 3 };

const troubleMs = 30_000;
const settledWithinMs = 60_000;

/**
 * Simulates three order replicas, a catalog and many buyers on virtual time, with each log step at a random
 * moment. Leaders change and learn of it late, replicas are killed, and the catalog responds late, twice or
 * never.
 */
export class OrderSimulation {
  readonly simulation: Simulation;
  readonly prng: Prng;
  readonly cluster = new InMemoryLogCluster();
  readonly ledger = new CatalogModel(initialStock);
  readonly nodes: SimulatedReplica[];
  readonly buyers: SimulatedBuyer[] = [];
  /** The invariant violations found. */
  readonly broken: string[] = [];
  #isCalm = false;

  constructor(seed: number) {
    this.simulation = createSimulation({ seed });
    this.prng = this.simulation.prng;
    this.nodes = [1, 2, 3].map((id) => this.#boot(id));
  }

  /** Runs a phase with faults, then one without, in which all purchases must finish. */
  run(): void {
    this.#elect();
    this.#often(1, 8, () => this.#commit());
    this.#often(20, 300, () => this.#buy());
    this.#often(500, 6_000, () => this.#elect());
    this.#often(2_000, 15_000, () => this.#kill(this.pick(this.nodes)));
    // Some replicas lag much more than others.
    for (const [at, maxMs] of [5, 10, 100].entries())
      this.#often(1, maxMs, () => this.nodes[at]?.log.apply());
    this.simulation.runFor(troubleMs);
    this.#isCalm = true;
    const isSettled = this.simulation.runUntil(() => this.#isSettled, settledWithinMs);
    if (!isSettled) this.broken.push('it does not come to an end');
  }

  get isCalm(): boolean {
    return this.#isCalm;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.prng.below(items.length)] as T;
  }

  /** Whether to inject a fault now. */
  fails(probability: number): boolean {
    return !this.#isCalm && this.prng.chance(probability);
  }

  /** Returns a delay that is usually short and occasionally long. */
  delayMs(longMs: number): number {
    return this.prng.fraction() * (this.fails(0.05) ? longMs : 3);
  }

  /** Sends one catalog request, which may be lost, delayed or duplicated, or lose its response. */
  callCatalog(ask: () => CatalogReservationResult, done: (answer: CatalogReservationResult) => void): void {
    const { simulation } = this;
    const isLost = this.fails(this.#isCatalogAway ? 1 : 0.1);
    if (isLost) simulation.after(this.delayMs(5_000), () => done({ kind: 'unanswered' }));
    // A request that timed out may still arrive late.
    if (isLost && this.prng.chance(0.5)) return;
    simulation.after(this.delayMs(isLost ? 20_000 : 4_000), () => {
      const answer = ask();
      if (!isLost) simulation.after(this.delayMs(1_000), () => done(answer));
      if (this.fails(0.1)) simulation.after(this.delayMs(10_000), ask);
      if (this.fails(0.1)) simulation.after(this.delayMs(1_000), () => done(answer));
    });
  }

  #often(minMs: number, maxMs: number, run: () => void): void {
    this.simulation.after(minMs + this.prng.fraction() * (maxMs - minMs), () => {
      run();
      this.#often(minMs, maxMs, run);
    });
  }

  #boot(id: number): SimulatedReplica {
    const host = this.simulation.host(`order-${id}`);
    let node: SimulatedReplica | undefined;
    host.boot(({ clock }) => {
      node = new SimulatedReplica(this, id, clock);
      if (this.nodes !== undefined) this.#restart(node);
    });
    return must(node, 'a host runs its program at once');
  }

  #kill(node: SimulatedReplica): void {
    if (this.#isCalm || !node.isAlive) return;
    const host = this.simulation.host(`order-${node.id}`);
    node.kill();
    host.crash('process');
    this.simulation.after(this.prng.below(3_000), () => host.restart());
  }

  /**
   * Restarts a replica with empty state. It replays all commands, or loads a snapshot of a replica that keeps
   * running.
   */
  #restart(node: SimulatedReplica): void {
    this.nodes[node.id - 1] = node;
    const { log, book } = this.pick(this.nodes);
    const next = book.snapshot();
    const { applied } = log;
    this.simulation.after(this.prng.below(200), () => {
      const parts: Uint8Array[] = [];
      for (let part = next(); part !== undefined; part = next()) parts.push(part);
      if (node.log.applied < applied && node.log.status().role === 'follower')
        node.log.restore(parts, applied);
    });
  }

  /** The catalog is down for a while in most runs, and in some for longer than any timeout. */
  get #isCatalogAway(): boolean {
    const { seed, nowMs } = this.simulation;
    const fromMs = (seed % 3) * 8_000;
    return nowMs > fromMs && nowMs < fromMs + (seed % 7) * 2_000;
  }

  #commit(): void {
    // The cluster periodically loses its quorum.
    const isCut = Math.floor(this.simulation.nowMs / 4_000) % 5 === this.simulation.seed % 5;
    if (this.#isCalm || !isCut) this.cluster.commit(1 + this.prng.below(4));
  }

  #elect(): void {
    const { cluster } = this;
    const { log, isAlive } = this.pick(this.nodes);
    if (!isAlive || (this.#isCalm && cluster.leader?.isAlive === true)) return;
    cluster.elect(log, this.prng.below((cluster.leader?.proposals.length ?? 0) + 1));
  }

  #buy(): void {
    if (this.#isCalm) return;
    const told = this.buyers.filter((buyer) => buyer.told !== undefined);
    // A retry with an earlier idempotency key gets that key's order, or else starts a new attempt.
    const earlier = told.length > 0 && this.prng.chance(0.1) ? this.pick(told) : undefined;
    const key = earlier?.key ?? `buyer ${this.buyers.length}`;
    const others = this.buyers.filter((buyer) => buyer.key === key);
    for (const other of others) other.isFollowed = true;
    const isSamePurchase = this.buyers.length % 2 === 0;
    const buyer = new SimulatedBuyer(this, key, isSamePurchase ? earlier : undefined);
    buyer.isFollowed = others.some(({ isWaiting }) => isWaiting);
    this.buyers.push(buyer);
  }

  get #isSettled(): boolean {
    const isApplied = this.nodes.every(({ log }) => log.applied === this.cluster.committed.length);
    const isEmpty = this.nodes.every(({ book }) => [...book.open].length === 0);
    return isApplied && isEmpty && this.buyers.every(({ isWaiting }) => !isWaiting);
  }
}
