import type { Scenario, Simulation, Subject } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { quantityLeft } from '../../../systems/toystore/catalog/core/stock.ts';
import type { OrderBook } from '../../../systems/toystore/order/core/book.ts';
import { addMissingMember, leaderAmong } from '../log/group-replica.ts';
import { LogOperator } from '../log/operator.ts';
import { randomOperatorPlan } from '../log/operator-plan.ts';
import { SimulatedCatalog } from './catalog.ts';
import { realToystoreImplementation, type ToystoreImplementation } from './code.ts';
import { SimulatedCustomer } from './customer.ts';
import { randomToystoreFaults } from './faults.ts';
import { SimulatedFrontEnd } from './front-end.ts';
import { ToystoreRequestHistory } from './history.ts';
import { checkLossIsReported } from './lost-part.ts';
import { loadMutatedToystore, type ToystoreMutant } from './mutants.ts';
import { randomToystoreParameters } from './plan.ts';
import { orderReplicaName, SimulatedOrderReplica, spareMachineName } from './replica.ts';
import { ToystoreFaultInjector } from './troubles.ts';

/** Convergence is checked only once per this many simulation events, because the check is slow. */
const lookEvery = 200;
/** The share of runs that end with the loss of the catalog or of all orders. */
const lostPartChance = 0.2;

/**
 * Simulates the whole toy store: front ends with their caches, the catalog, the order replicas with their
 * replicated log, and customers. Only HTTP differs from production. Under any fault, a customer who received
 * an order number has exactly that order, a customer who received a failure has no order, and no read misses
 * an acknowledged write. In the end all replicas have the same orders, and the stock taken equals the stock
 * ordered.
 */
export function toystoreScenario(mutant?: ToystoreMutant): Scenario {
  let loaded = mutant === undefined ? realToystoreImplementation : undefined;
  return {
    name: mutant === undefined ? 'toystore' : `toystore-${mutant.name}`,
    summary: 'front ends, catalog and order replicas of the toy store, and customers',
    faults: (prng) => {
      // Load the mutant outside the run, so that a load failure is not mistaken for a detected bug.
      loaded ??= mutant === undefined ? realToystoreImplementation : loadMutatedToystore(mutant);
      return randomToystoreFaults(prng);
    },
    safetyMs: 12_000,
    convergenceMs: 90_000,
    run: (simulation) => new ToystoreSubject(simulation, must(loaded, 'the code')),
  };
}

class ToystoreSubject implements Subject {
  readonly #simulation: Simulation;
  readonly #toy: string;
  readonly #history: ToystoreRequestHistory;
  readonly #catalog: SimulatedCatalog;
  readonly #replicas: SimulatedOrderReplica[];
  /** Like `#replicas`, and with the old machine of a replica that has moved. */
  readonly #machines: SimulatedOrderReplica[] = [];
  readonly #operator: LogOperator<SimulatedOrderReplica>;
  readonly #frontEnds: readonly SimulatedFrontEnd[];
  readonly #customers: readonly SimulatedCustomer[];
  readonly #troubles: ToystoreFaultInjector;
  #events = 0;
  #lacking: string | undefined = 'not looked at yet';

  constructor(simulation: Simulation, { openCatalog, ...orderCode }: ToystoreImplementation) {
    const plan = randomToystoreParameters(simulation.prng, randomOperatorPlan(simulation.seed, false));
    const history = new ToystoreRequestHistory(simulation);
    this.#simulation = simulation;
    this.#toy = must(plan.toys[0], 'a toy').name;
    this.#history = history;
    this.#catalog = new SimulatedCatalog(simulation, plan, openCatalog);

    const addMachine = (name: string, id: number, isInService: boolean): SimulatedOrderReplica => {
      const replica = new SimulatedOrderReplica(simulation, plan, orderCode, { id, name, isInService });
      this.#machines.push(replica);
      return replica;
    };
    const ids = Array.from({ length: plan.replicas }, (_, index) => index + 1);
    this.#replicas = ids.map((id) => addMachine(orderReplicaName(id), id, !plan.operator.grows));
    this.#operator = new LogOperator({
      simulation,
      plan: plan.operator,
      replicas: this.#replicas,
      newMachineFor: (id) => addMachine(spareMachineName, id, false),
    });

    const frontEnds = Array.from(
      { length: plan.frontEnds },
      (_, at) => new SimulatedFrontEnd(simulation, plan, `front-${at + 1}`),
    );
    this.#frontEnds = frontEnds;
    const options = { simulation, plan, frontEnds, history };
    this.#customers = Array.from(
      { length: plan.customers },
      (_, at) => new SimulatedCustomer(`c${at + 1}`, options),
    );
    this.#troubles = new ToystoreFaultInjector(simulation, {
      replicas: this.#replicas,
      catalog: this.#catalog.machine,
      operator: this.#operator,
      plan: plan.operator,
    });
  }

  invariant(): string | undefined {
    for (const { problem } of this.#machines) if (problem !== undefined) return problem;
    return this.#history.problem;
  }

  stopLoad(): void {
    for (const customer of this.#customers) customer.stop();
    this.#operator.stop();
    this.#troubles.stop();
  }

  unsettled(): string | undefined {
    if (++this.#events % lookEvery === 0) this.#lacking = this.#look();
    return this.#lacking;
  }

  verdict(): string | undefined {
    const books = new Map(this.#replicas.map(({ book, machine }) => [machine.name, book]));
    const [first, ...others] = [...books.values()].map(bytesOf);
    if (others.some((other) => !other.equals(must(first, 'a book'))))
      return 'The replicas have different books';
    return (
      this.#history.broken(books) ?? this.#stockProblem() ?? this.#falseAlarm() ?? this.#unreportedLoss()
    );
  }

  #falseAlarm(): string | undefined {
    const { disagreement } = this.#machines.find((replica) => replica.disagreement !== undefined) ?? {};
    return disagreement && `False alarm: ${JSON.stringify(disagreement)}`;
  }

  #unreportedLoss(): string | undefined {
    if (!this.#simulation.prng.chance(lostPartChance)) return undefined;
    return checkLossIsReported(this.#simulation, {
      catalog: this.#catalog.machine,
      replicas: this.#replicas,
      frontEnd: must(this.#frontEnds[0], 'a front end'),
      toy: this.#toy,
    });
  }

  #look(): string | undefined {
    if (this.#customers.some(({ isWaiting }) => isWaiting)) return 'a customer waits';
    if (this.#catalog.holdings === undefined) return 'the catalog is not open';
    if (this.#frontEnds.some(({ isLive }) => !isLive)) return 'a front end does not hear of changes';
    const leader = leaderAmong(this.#replicas);
    if (leader === undefined) return 'there is no leader';
    if (this.#operator.mayChangeMembers) addMissingMember(leader, this.#replicas);
    if (!this.#operator.isDone) return 'the operator has not finished';

    const { last, members } = leader.status();
    if (members.filter(({ isVoter }) => isVoter).length < this.#replicas.length)
      return 'a member is not a voter';
    for (const { log, machine, book } of this.#replicas) {
      if (log === undefined) return `${machine.name} is not there`;
      if (log.status().applied < last)
        return `${machine.name} has applied ${log.status().applied} of ${last}`;
      for (const { request } of book.open) return `request ${request} is open`;
    }
    return undefined;
  }

  /** Checks that the stock taken equals the stock ordered. */
  #stockProblem(): string | undefined {
    const { orders } = must(this.#replicas[0], 'a replica').book;
    const ordered = new Map<string, number>();
    for (let number = 0; number < orders.length; number++) {
      const { name, quantity } = must(orders.at(number), `order ${number}`);
      ordered.set(name, (ordered.get(name) ?? 0) + quantity);
    }
    for (const holding of must(this.#catalog.holdings, 'the catalog')) {
      const { taken, released } = holding;
      const { name } = holding.product;
      const sold = ordered.get(name) ?? 0;
      if (taken - released !== sold)
        return `Stock: ${taken - released} of ${name} are taken, ${sold} ordered`;
      if (quantityLeft(holding) < 0) return `Stock: ${quantityLeft(holding)} of ${name} are left`;
    }
    return undefined;
  }
}

function bytesOf(book: OrderBook): Buffer {
  const next = book.snapshot();
  const parts: Uint8Array[] = [];
  for (let part = next(); part !== undefined; part = next()) parts.push(part);
  return Buffer.concat(parts);
}
