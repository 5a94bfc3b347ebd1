import { decodeToken, type openCausalStore } from 'holdfast/causal-store';
import { CausalHistory, checkCausal, checkCausalPerKey } from 'holdfast/checkers';
import type { Scenario, Simulation, Subject } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { type State, versionOf, type Write } from '../../../src/storage/causal-store/index.ts';
import { type ReplicaState, ReplicasChecker } from '../../../src/verification/checkers/index.ts';
import { randomGroupFault } from '../group-fault-schedule.ts';
import { ConvergenceCheck } from './convergence-check.ts';
import { DurabilityCheck } from './durability-check.ts';
import { randomCausalStoreFaults } from './faults.ts';
import { CausalGroupFaults } from './group-faults.ts';
import { type CausalStoreMutant, causalStoreLoader } from './mutants.ts';
import { CausalOperator } from './operator.ts';
import { type CausalScenarioParameters, randomCausalScenarioParameters } from './plan.ts';
import { causalReplicaPort, SimulatedCausalReplica } from './replica.ts';
import { CausalClientSession, type CollectedDelete } from './session.ts';

/**
 * Replica states are compared once per this many simulation events. Applied records are checked at every
 * event.
 */
const lookEvery = 200;

/**
 * Runs two to ten production replicas, links and journals included, under network, disk, clock and process
 * faults. Clients move between replicas, and an operator removes, adds, copies and moves replicas. During the
 * run, invariants are checked and healthy replicas must respond. At the end the clients' history must be
 * causally consistent, no acknowledged write may be missing, and after all faults are healed the replicas
 * must all respond and converge, with no tombstones left.
 */
export function causalStoreScenario(mutant?: CausalStoreMutant): Scenario {
  const load = causalStoreLoader(mutant);
  return {
    name: mutant === undefined ? 'causal' : `causal-${mutant.name}`,
    summary: 'replicas of the causal store and clients that move between them',
    faults: (prng) => {
      load();
      return randomCausalStoreFaults(prng);
    },
    safetyMs: 15_000,
    convergenceMs: 90_000,
    run: (simulation) => new CausalSubject(simulation, load()),
  };
}

class CausalSubject implements Subject {
  readonly #simulation: Simulation;
  readonly #plan: CausalScenarioParameters;
  readonly #checker = new ReplicasChecker();
  readonly #history = new CausalHistory();
  readonly #replicas: SimulatedCausalReplica[];
  readonly #sessions: readonly CausalClientSession[];
  readonly #promises = new DurabilityCheck(() => this.#hasJoins);
  readonly #collected: CollectedDelete[] = [];
  readonly #convergence: ConvergenceCheck;
  readonly #groupFaults: CausalGroupFaults;
  readonly #operator: CausalOperator;
  /** Whether an operator or a lost disk can put a replica outside its peers' store in this run. */
  readonly #hasJoins: boolean;
  /** Whether a read has returned a value that outlived a later, collected delete. */
  #hasReadSurvivor = false;
  #values = 0;
  #events = 0;
  #problem: string | undefined;
  #isLoaded = true;
  #lacking: string | undefined = 'not looked at yet';

  constructor(simulation: Simulation, open: typeof openCausalStore) {
    this.#simulation = simulation;
    this.#plan = randomCausalScenarioParameters(simulation.prng);
    const list = this.#plan.replicas.map((name) => `${name}:${causalReplicaPort}`);
    const { buffers } = this.#plan;
    const groupFault = randomGroupFault(simulation.prng);
    const { wipeChance, restoreChance, corruptEveryMs } = simulation.profile.schedule;
    const changesDisks = wipeChance + restoreChance + corruptEveryMs > 0;
    const changesGroup = groupFault !== undefined && groupFault !== 'slow-flushes';
    this.#hasJoins = changesDisks || changesGroup || this.#plan.actions.length > 0;

    const create = (name: string, view: readonly string[]): SimulatedCausalReplica =>
      new SimulatedCausalReplica({
        simulation,
        machine: simulation.host(name),
        list: view,
        checker: this.#checker,
        open,
        buffers,
        hasSlowDisk: groupFault === 'slow-flushes',
        onWrite: (write, by, before) => this.#promises.held(write, by, simulation.nowMs, before),
        onCollected: (tombstone, members) => this.#onCollected(tombstone, members),
      });
    this.#replicas = this.#plan.replicas.map((name) => create(name, list));
    this.#operator = new CausalOperator({ simulation, replicas: this.#replicas, create });

    const freshKeys: string[] = [];
    this.#sessions = Array.from(
      { length: this.#plan.sessions },
      (_, index) =>
        new CausalClientSession(`c${index + 1}`, {
          simulation,
          plan: this.#plan,
          replicas: this.#replicas,
          history: this.#history,
          onAcknowledged: (write) => this.#promises.made(write),
          onBreach: (what) => this.#fail(what),
          onToken: (before, after) => this.#onToken(before, after),
          onFound: (key, state) => this.#onFound(key, state),
          freshKeys,
          collected: this.#collected,
          nextValue: () => `v${++this.#values}`,
        }),
    );
    this.#convergence = new ConvergenceCheck({
      simulation,
      replicas: this.#replicas,
      history: this.#history,
      areBuffersSmall: buffers?.logRecordsMax !== undefined,
      onBroken: (what) => this.#fail(what),
    });
    this.#repeatRandomly(this.#plan.actionEveryMs, () => this.#operate());
    this.#repeatRandomly(this.#plan.blackoutEveryMs, () => this.#blackOut());

    this.#groupFaults = new CausalGroupFaults(simulation, this.#replicas);
    this.#groupFaults.start(groupFault);
  }

  invariant(): string | undefined {
    if (++this.#events % lookEvery === 0) this.#checkStates();
    return this.#checker.problem ?? this.#problem;
  }

  stopLoad(): void {
    this.#isLoaded = false;
    this.#groupFaults.stop();
    this.#convergence.onHealing();
    for (const session of this.#sessions) session.stop();
    this.#operator.repair();
  }

  unsettled(): string | undefined {
    // This is called after every event, so the costly comparison of states runs only occasionally.
    if (this.#events % lookEvery === 0) this.#lacking = this.#look() ?? this.#convergence.lacking();
    return this.#lacking;
  }

  #look(): string | undefined {
    const states = this.#states();
    const [first] = states;
    if (first === undefined || states.length < this.#replicas.length) return 'a replica is not there';
    for (const { store, name } of this.#replicas) {
      const { table, claims } = store?.replica.ledger.state ?? {};
      const view = store?.view() ?? [];
      if (view.length < this.#replicas.length || store?.members !== view.length)
        return `${name} sees ${view.join(' ')}`;
      if (table === undefined || claims === undefined || table.tombstones > 0) {
        return `${name} has ${table?.tombstones} tombstones`;
      }
    }
    const vector = describe(first);
    for (const state of states) {
      if (describe(state) !== vector)
        return `${first.name} has ${vector}, ${state.name} ${describe(state)}`;
    }
    return undefined;
  }

  verdict(): string | undefined {
    for (const session of this.#sessions) session.giveUp();
    this.#checkStates();
    const { state } = must(this.#replicas[0]?.store, 'a running replica').replica.ledger;
    return this.#checker.problem ?? this.#problem ?? this.#promises.broken(state) ?? this.#inconsistent();
  }

  #checkStates(): void {
    this.#checker.look(this.#states());
    this.#problem ??= this.#operator.lostRemoval();
    for (const { name, store } of this.#replicas) {
      if (store !== undefined)
        this.#problem ??= this.#promises.returnedValue(name, store.replica.ledger.state);
    }
  }

  #onCollected(tombstone: Write, members: readonly string[]): void {
    this.#collected.push({ tombstone, members });
    // Between members, a collected delete beats every earlier write, whether it has seen that or not.
    if (!this.#hasJoins) this.#checker.forgotten({ ...tombstone, version: versionOf(tombstone) });
  }

  #fail(what: string): void {
    this.#problem ??= what;
  }

  #onFound(key: string, state: State): void {
    const outlived = this.#promises.outlivedDeletes(key, state);
    if (outlived.length === 0) return;

    // A merge treats its own stable tombstones as collected, and does not report those that it drops.
    const isCollected = ({ origin, sequence }: Write): boolean =>
      (state.claims.stable.get(origin) ?? 0) >= sequence ||
      this.#collected.some(
        ({ tombstone }) => tombstone.origin === origin && tombstone.sequence === sequence,
      );
    if (outlived.some(isCollected)) this.#hasReadSurvivor = true;
    else this.#fail(`the value of ${key} outlives a later delete that no replica has collected`);
  }

  /**
   * A value that outlives a later delete wins against the timestamps, which still decide the other keys. So
   * once a client has read one, no order across keys is expected.
   */
  #inconsistent(): string | undefined {
    const verdict = this.#hasReadSurvivor ? checkCausalPerKey(this.#history) : checkCausal(this.#history);
    return verdict.ok ? undefined : verdict.violation.lines.join('\n');
  }

  /**
   * Checks that causal tokens are monotonic: a replica that covers the new token must also cover the old
   * token, either in its version vector or because the old token's writes have taken effect. The second case
   * arises when a rejoining replica resubmits a write with its dependencies, whose original ids (dots) may
   * arrive later.
   */
  #onToken(before: string, after: string): void {
    const older = decodeToken(before, 0);
    const newer = decodeToken(after, 0);
    if (older === 'unknown' || newer === 'unknown') {
      this.#fail('a replica gave a token that it does not know');
      return;
    }
    for (const { store, name } of this.#replicas) {
      const state = store?.replica.ledger.state;
      if (state === undefined || !state.coversAll(newer)) continue;
      if (older.every((dot) => state.covers(dot) || this.#promises.isInEffect(dot, state.table))) continue;
      const [now, then] = [JSON.stringify(newer), JSON.stringify(older)];
      this.#fail(`${name} covers the token ${now}, not ${then} before it`);
    }
  }

  #states(): ReplicaState[] {
    return this.#replicas.flatMap((replica) => replica.state() ?? []);
  }

  #repeatRandomly(everyMs: number, strike: () => void): void {
    if (everyMs === 0) return;
    this.#simulation.after(this.#simulation.prng.fraction() * 2 * everyMs, () => {
      if (!this.#isLoaded) return;
      strike();
      this.#repeatRandomly(everyMs, strike);
    });
  }

  /** Cuts the power of all replicas at once, so that only their disks' contents survive. */
  #blackOut(): void {
    const { prng } = this.#simulation;
    for (const { name } of this.#replicas) {
      const machine = this.#simulation.host(name);
      machine.crash('power');
      this.#simulation.after(500 * prng.fraction(), () => {
        if (!machine.up) machine.restart();
      });
    }
  }

  #operate(): void {
    const { actions } = this.#plan;
    if (actions.length === 0) return;
    this.#operator.act(must(actions[this.#simulation.prng.below(actions.length)], 'an action'));
  }
}

function describe({ applied }: ReplicaState): string {
  return [...applied]
    .map(([origin, sequence]) => `${origin.slice(0, 4)}:${sequence}`)
    .sort()
    .join(' ');
}
