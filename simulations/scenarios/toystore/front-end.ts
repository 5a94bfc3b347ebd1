import { Cache, InvalidationFeed } from 'holdfast/cache';
import type { Host } from 'holdfast/host';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import type { StockedProduct } from '../../../systems/toystore/catalog/core/stock.ts';
import { limits } from '../../../systems/toystore/front-end/limits.ts';
import { catalogHostName, catalogPort } from './catalog.ts';
import { SimulatedCatalogClient } from './catalog-line.ts';
import { type OrderOutcome, SimulatedOrderClient } from './order-line.ts';
import type { ToystoreScenarioParameters } from './plan.ts';
import {
  type OrderServiceRequest,
  orderClusterMembers,
  orderReplicaName,
  spareMachineName,
} from './replica.ts';

const port = 8100;

/** The state of one incarnation of the process. */
interface Present {
  readonly orders: SimulatedOrderClient;
  readonly catalog: SimulatedCatalogClient;
  readonly cache: Cache<StockedProduct>;
  readonly feed: InvalidationFeed;
  /** Callers that wait for a response, and are notified when the connection breaks. */
  readonly waiting: Set<() => void>;
}

/** A front-end service on a simulated host, without its HTTP layer. */
export class SimulatedFrontEnd {
  readonly machine: SimulatedHost;
  readonly #simulation: Simulation;
  readonly #plan: ToystoreScenarioParameters;
  #present: Present | undefined;

  constructor(simulation: Simulation, plan: ToystoreScenarioParameters, name: string) {
    this.#simulation = simulation;
    this.#plan = plan;
    this.machine = simulation.host(name);
    this.machine.boot((host) => {
      const broken = this.#present?.waiting ?? [];
      this.#present = this.#begin(host);
      for (const hear of broken) hear();
    });
  }

  get isLive(): boolean {
    return this.machine.up && !this.machine.paused && this.#present?.feed.isLive === true;
  }

  /** `done` receives undefined if the connection breaks. */
  order(question: OrderServiceRequest, done: (outcome: OrderOutcome | undefined) => void): void {
    this.#serve(done, ({ orders }, reply) => {
      if (question.kind === 'find') orders.ask(question, limits.orderQueryMs, reply);
      else orders.ask(question, question.wish.timeoutMs ?? limits.purchaseMs, reply);
    });
  }

  /** Looks a toy up in the cache or the catalog. The result is undefined if neither responds. */
  look(name: string, done: (holding: StockedProduct | undefined) => void): void {
    this.#serve(done, ({ cache, catalog }, reply) => {
      cache.ask(
        name,
        (loaded) =>
          catalog.ask({ kind: 'look', name }, (answer) => {
            if (answer?.kind === 'seen') loaded({ ok: true, value: answer.holding });
            else loaded({ ok: false, error: new Error('The catalog does not respond.') });
          }),
        (loaded) => reply(loaded.ok ? loaded.value : undefined),
      );
    });
  }

  /** A request, and likewise its response, reaches only the incarnation that is running now. */
  #serve<Answer>(
    done: (answer: Answer | undefined) => void,
    run: (present: Present, reply: (answer: Answer | undefined) => void) => void,
  ): void {
    const present = this.#present;
    if (present === undefined || !this.machine.up) {
      done(undefined);
      return;
    }
    const broken = (): void => done(undefined);
    present.waiting.add(broken);
    const reply = (answer: Answer | undefined): void => {
      if (present.waiting.delete(broken)) done(answer);
    };
    // Run as an event of the process, so that the request waits while the process is paused.
    this.machine.clock.setTimer(0, () => run(present, reply));
  }

  #begin(host: Host): Present {
    const { name } = this.machine;
    const cache = new Cache<StockedProduct>({ clock: host.clock, entriesMax: 2 });
    const replicas = orderClusterMembers(this.#plan).map(({ id }) => orderReplicaName(id));
    if (this.#plan.operator.moves) replicas.unshift(spareMachineName);
    return {
      orders: new SimulatedOrderClient({ host, replicas: replicas.reverse(), checkMs: this.#plan.checkMs }),
      catalog: new SimulatedCatalogClient(this.#simulation, host, name),
      cache,
      feed: new InvalidationFeed({
        host,
        address: `${name}:${port}`,
        source: `${catalogHostName}:${catalogPort}`,
        session: `${name}-${host.random.u32()}`,
        cache,
      }),
      waiting: new Set(),
    };
  }
}
