import { decodeToken, type StoreResult } from 'holdfast/causal-store';
import type { CausalHistory } from 'holdfast/checkers';
import type { Simulation } from 'holdfast/simulator';
import type { State, Write } from '../../../src/storage/causal-store/index.ts';
import { AvailabilityCheck } from './availability-check.ts';
import type { AcknowledgedWrite } from './durability-check.ts';
import type { CausalScenarioParameters } from './plan.ts';
import type { SimulatedCausalReplica } from './replica.ts';

/** A client abandons a request after this long without a response. */
const patienceMs = 2_000;

/** After this many consecutive refusals a client starts a new session with an empty token. */
const refusalsMax = 40;

export interface CollectedDelete {
  readonly tombstone: Write;
  /** The addresses of the collecting replica's members. */
  readonly members: readonly string[];
}

export interface CausalClientSessionOptions {
  readonly simulation: Simulation;
  readonly plan: CausalScenarioParameters;
  readonly replicas: readonly SimulatedCausalReplica[];
  readonly history: CausalHistory;
  readonly onAcknowledged: (write: AcknowledgedWrite) => void;
  /** Called when a healthy replica violates availability. */
  readonly onBreach: (what: string) => void;
  /** Called with a client's previous causal token and each new token that it receives. */
  readonly onToken: (before: string, after: string) => void;
  /** Called when a replica in this state returns the key's value. */
  readonly onFound: (key: string, state: State) => void;
  readonly nextValue: () => string;
  /** The keys that were new when a client wrote them. All sessions add to this list. */
  readonly freshKeys: string[];
  /** The tombstones that any replica has collected so far. */
  readonly collected: readonly CollectedDelete[];
}

type Operation =
  | { readonly kind: 'put'; readonly key: string; readonly value: string; readonly copies: number }
  | { readonly kind: 'delete'; readonly key: string; readonly id: string; readonly copies: number }
  | { readonly kind: 'get'; readonly key: string };

interface PendingRequest {
  readonly operation: Operation;
  readonly replica: SimulatedCausalReplica;
  /** When the replica responded. */
  readonly atMs: number;
}

/** A sequential client that moves between replicas and carries its token along. */
export class CausalClientSession {
  readonly #options: CausalClientSessionOptions;
  readonly #label: string;
  #generation = 0;
  #token = '';
  /** The deletes for which this client got a 404 that added nothing to its token. */
  readonly #unnamedDeletes = new Set<CollectedDelete>();
  #refusals = 0;
  #replica: SimulatedCausalReplica;
  #isOver = false;
  #giveUp = (): void => {};

  constructor(label: string, options: CausalClientSessionOptions) {
    this.#label = label;
    this.#options = options;
    this.#replica = this.#draw();
    this.#later();
  }

  /** Stops sending requests. */
  stop(): void {
    this.#isOver = true;
  }

  /** Abandons the request in flight, which may still have taken effect. */
  giveUp(): void {
    this.#giveUp();
  }

  get #id(): string {
    return `${this.#label}.${this.#generation}`;
  }

  #draw(): SimulatedCausalReplica {
    const { replicas, simulation } = this.#options;
    return replicas[simulation.prng.below(replicas.length)] as SimulatedCausalReplica;
  }

  #later(): void {
    const { simulation, plan } = this.#options;
    simulation.after(simulation.prng.fraction() * 2 * plan.thinkMs, () => this.#act());
  }

  #act(): void {
    if (this.#isOver) return;
    const { simulation, plan } = this.#options;
    if (simulation.prng.chance(plan.moveChance)) this.#replica = this.#draw();
    const operation = this.#choose();
    const replica = this.#replica;
    let isSettled = false;
    this.#giveUp = () => settle(undefined);
    // The response or the timeout settles the request, whichever comes first.
    const settle = (result: StoreResult | undefined, atMs = simulation.nowMs): void => {
      if (isSettled) return;
      isSettled = true;
      this.#settle({ operation, replica, atMs }, result);
      this.#later();
    };
    simulation.after(simulation.prng.fraction() * 2, () => {
      if (isSettled) return;
      const duty = new AvailabilityCheck(replica, operation.kind, this.#token, simulation.nowMs);
      const tell = (result: StoreResult | undefined): void => {
        const breach = isSettled ? undefined : duty.breach(result);
        if (breach !== undefined) this.#options.onBreach(breach);
      };
      simulation.after(patienceMs, () => {
        tell(undefined);
        settle(undefined);
      });
      // The request never reaches a replica that is down or paused.
      const { answering } = replica;
      if (answering === undefined) return;
      const done = (result: StoreResult): void => {
        const atMs = simulation.nowMs;
        tell(result);
        if (result.kind === 'found') this.#options.onFound(operation.key, answering.replica.ledger.state);
        if (!isSettled) this.#allowForCollectedDeletes(operation.key, result, replica);
        simulation.after(simulation.prng.fraction() * 2, () => settle(result, atMs));
      };
      const ask = { ...operation, token: this.#token };
      if (ask.kind === 'put') answering.put({ ...ask, value: JSON.stringify(ask.value) }, done);
      else if (ask.kind === 'delete') answering.delete(ask, done);
      else answering.get(ask, done);
    });
  }

  /**
   * The stated limit: a replica that was no member at the collection of such a delete, or whose disk was set
   * back, may still return the value. The history then continues as another session, with the same token.
   */
  #allowForCollectedDeletes(key: string, result: StoreResult, replica: SimulatedCausalReplica): void {
    const state = replica.store?.replica.ledger.state;
    const dots = decodeToken(this.#token, 0);
    if (state === undefined || dots === 'unknown' || !state.coversAll(dots)) return;
    const deletes = this.#options.collected.filter(({ tombstone }) => tombstone.key === key);

    if (result.kind === 'absent' && state.table.get(key) === undefined) {
      for (const each of deletes) if (state.covers(each.tombstone)) this.#unnamedDeletes.add(each);
    }

    const isMissed = (each: CollectedDelete): boolean => {
      const mayLackIt = !each.members.includes(replica.address) || replica.machine.damages.length > 0;
      return mayLackIt && this.#unnamedDeletes.has(each) && !state.covers(each.tombstone);
    };
    if (result.kind === 'found' && deletes.some(isMissed)) {
      this.#generation++;
      this.#unnamedDeletes.clear();
    }
  }

  #choose(): Operation {
    const { simulation, plan, nextValue } = this.#options;
    const { prng } = simulation;
    const copies = 1 + prng.below(plan.copiesMax);
    const die = prng.below(10);
    const key = this.#chooseKey(die < plan.puts);
    if (die < plan.puts) return { kind: 'put', key, value: nextValue(), copies };
    if (die < plan.puts + plan.deletes) return { kind: 'delete', key, id: nextValue(), copies };
    return { kind: 'get', key };
  }

  #chooseKey(isPut: boolean): string {
    const { simulation, plan, freshKeys } = this.#options;
    const { prng } = simulation;
    if (!prng.chance(plan.freshKeyChance)) return plan.keys[prng.below(plan.keys.length)] as string;

    if (!isPut && freshKeys.length > 0) return freshKeys[prng.below(freshKeys.length)] as string;
    const key = `fresh${freshKeys.length + 1}`;
    freshKeys.push(key);
    return key;
  }

  #settle(pending: PendingRequest, result: StoreResult | undefined): void {
    const { operation, replica } = pending;
    const resultText = result === undefined ? 'no response' : result.kind;
    this.#options.simulation.note(
      this.#id,
      operation.kind,
      `${JSON.stringify(operation)} ${replica.name}: ${resultText}`,
    );
    if (result === undefined || result.kind === 'unsettled') {
      this.#record(operation, 'unknown');
    } else if (result.kind === 'uncovered' || result.kind === 'refused') {
      if (++this.#refusals >= refusalsMax) this.#beginAnew();
      return;
    } else {
      this.#refusals = 0;
      this.#options.onToken(this.#token, result.token);
      this.#token = result.token;
      this.#recordResult(pending, result);
    }
  }

  #recordResult(
    { operation, replica, atMs }: PendingRequest,
    result: Extract<StoreResult, { readonly token: string }>,
  ): void {
    const session = this.#options.history.session(this.#id);
    const { key } = operation;
    if (result.kind === 'found') session.get(key, JSON.parse(result.value) as string);
    else if (result.kind === 'absent') {
      // A delete that found no value may still have written a tombstone, if a concurrent write got ahead of
      // it.
      if (operation.kind === 'delete') this.#record(operation, 'unknown');
      session.absent(key);
    } else {
      this.#record(operation, 'acknowledged');
      const requestedCopies = operation.kind === 'get' ? 1 : operation.copies;
      const copies = result.isReplicated ? requestedCopies : 1;
      this.#options.onAcknowledged({ token: result.token, by: replica, copies, atMs });
    }
  }

  #record(operation: Operation, outcome: 'acknowledged' | 'unknown'): void {
    const session = this.#options.history.session(this.#id);
    if (operation.kind === 'put') session.put(operation.key, operation.value, outcome);
    else if (operation.kind === 'delete') session.delete(operation.key, operation.id, outcome);
  }

  #beginAnew(): void {
    this.#generation++;
    this.#refusals = 0;
    this.#token = '';
    this.#unnamedDeletes.clear();
  }
}
