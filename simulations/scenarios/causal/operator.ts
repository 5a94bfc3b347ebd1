import type { Simulation } from 'holdfast/simulator';
import type { OperatorAction } from './plan.ts';
import type { SimulatedCausalReplica } from './replica.ts';

/** After healing, the operator repairs the view at random intervals of up to this length. */
const repairMsMax = 10_000;
const partitionMsMax = 10_000;
const replicasMax = 10;

export interface CausalOperatorOptions {
  readonly simulation: Simulation;
  /** The operator adds new replicas to this list. */
  readonly replicas: SimulatedCausalReplica[];
  readonly create: (name: string, view: readonly string[]) => SimulatedCausalReplica;
}

/** An acknowledged removal of a process that the removing replica had heard from. */
interface Removal {
  readonly at: SimulatedCausalReplica;
  readonly whom: SimulatedCausalReplica;
  readonly startCount: number;
  readonly atMs: number;
}

/** Does what the operator's guide describes, at any moment and at any replica. */
export class CausalOperator {
  readonly #options: CausalOperatorOptions;
  /** How often the operator has asked to add or remove each address. */
  readonly #changed = new Map<string, number>();
  readonly #removals = new Map<string, Removal>();
  /** Newcomers whose view named a replica that moved before it knew them. They may know no other address. */
  readonly #stranded = new Set<string>();
  #hasMoved = false;

  constructor(options: CausalOperatorOptions) {
    this.#options = options;
  }

  act(action: OperatorAction): void {
    const one = this.#pick(this.#options.replicas);
    const other = this.#pick(this.#options.replicas);
    this.#options.simulation.note(one.name, action, other.name);

    if (action === 'add') this.#changeView(one, other, true);
    if (action === 'remove') this.#changeView(one, other, false);
    if (action === 'remove-unreachable') this.#removeUnreachable();
    if (action === 'start-new') this.#startNew(undefined);
    if (action === 'start-copy') this.#startNew(one);
    if (action === 'move') this.#move(one);
  }

  /** Returns a removal that was undone, although its replica was neither added nor restarted. */
  lostRemoval(): string | undefined {
    for (const { at, whom, startCount, atMs } of this.#removals.values()) {
      if (whom.startCount !== startCount || at.mayHaveLost(atMs)) continue;
      if (at.store?.replica.ledger.state.members.has(whom.address) !== true) continue;
      return `the removal of ${whom.name} that ${at.name} acknowledged is undone`;
    }
    return undefined;
  }

  /** From now on, adds the removed and stranded replicas, and removes the addresses that nobody has. */
  repair(): void {
    const { simulation, replicas } = this.#options;
    simulation.after(repairMsMax * simulation.prng.fraction(), () => {
      this.#removals.clear();
      const addresses = replicas.map(({ address }) => address);
      const missing = addresses.filter((each) => this.#changed.has(each) || this.#stranded.has(each));

      for (const { store } of replicas) {
        const members = store?.replica.ledger.state.members.present() ?? [];
        const vacant = members.filter(({ address }) => !addresses.includes(address));
        for (const { address } of vacant) store?.changeView(address, false, () => {});
        for (const address of missing) store?.changeView(address, true, () => {});
      }
      this.repair();
    });
  }

  #changeView(at: SimulatedCausalReplica, whom: SimulatedCausalReplica, present: boolean): void {
    const { simulation } = this.#options;
    const { address, startCount } = whom;
    // Of two concurrent changes of one address, the later timestamp wins.
    const isOnlyChange = (): boolean => this.#changed.get(address) === 1;
    const hasHeard = at.hasHeardFrom(whom);

    this.#changed.set(address, (this.#changed.get(address) ?? 0) + 1);
    this.#removals.delete(address);
    at.answering?.changeView(address, present, ({ kind }) => {
      if (present || kind !== 'changed' || !hasHeard || !isOnlyChange()) return;
      this.#removals.set(address, { at, whom, startCount, atMs: simulation.nowMs });
    });
  }

  /** Splits the replicas. One side, or each, then removes all of the other, although clients reach both. */
  #removeUnreachable(): void {
    const { simulation, replicas } = this.#options;
    const { prng } = simulation;
    const here = replicas.filter(() => prng.chance(0.6));
    const there = replicas.filter((replica) => !here.includes(replica));
    if (here.length === 0 || there.length === 0) return;

    this.#partition(here, there);
    const remover = this.#pick(here);
    for (const whom of there) this.#changeView(remover, whom, false);
    if (prng.chance(0.7)) return;

    const opponent = this.#pick(there);
    for (const whom of here) this.#changeView(opponent, whom, false);
  }

  /** Starts a replica at a new address, with an empty disk or a copy, and a view that names some others. */
  #startNew(original: SimulatedCausalReplica | undefined): void {
    const { simulation, replicas, create } = this.#options;
    const { prng } = simulation;
    if (replicas.length >= replicasMax) return;

    const named = [this.#pick(replicas), ...replicas.filter(() => prng.chance(0.4))];
    const newcomer = create(`r${replicas.length + 1}`, [...new Set(named.map(({ address }) => address))]);
    const unreachable = prng.chance(0.5) ? replicas.filter(() => prng.chance(0.8)) : [];
    const reachable = replicas.filter((replica) => !unreachable.includes(replica));

    replicas.push(newcomer);
    if (unreachable.length > 0) this.#partition([newcomer, ...reachable], unreachable);
    if (original !== undefined) newcomer.copyDiskOf(original);
  }

  /** Only one replica moves, because replicas that all move one by one can lose each other's addresses. */
  #move(replica: SimulatedCausalReplica): void {
    if (this.#hasMoved) return;
    this.#hasMoved = true;

    const before = replica.address;
    const known = replica.store?.replica.ledger.state.members;
    replica.moveToAnotherPort();
    if (this.#changed.has(before)) this.#changed.set(replica.address, 1);
    for (const each of this.#options.replicas) {
      const isUnknown = each !== replica && known?.has(each.address) !== true;
      if (isUnknown && each.configured.includes(before)) this.#stranded.add(each.address);
      each.configured = each.configured.map((address) => (address === before ? replica.address : address));
    }
  }

  #partition(here: readonly SimulatedCausalReplica[], there: readonly SimulatedCausalReplica[]): void {
    const { simulation } = this.#options;
    const namesOf = (side: typeof here): string[] => side.map(({ name }) => name);
    const partition = simulation.partition(namesOf(here), namesOf(there));
    simulation.after(partitionMsMax * simulation.prng.fraction(), () => partition.mend());
  }

  #pick(replicas: readonly SimulatedCausalReplica[]): SimulatedCausalReplica {
    return replicas[this.#options.simulation.prng.below(replicas.length)] as SimulatedCausalReplica;
  }
}
