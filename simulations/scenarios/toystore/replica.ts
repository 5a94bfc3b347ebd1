import type { Host } from 'holdfast/host';
import { type Member, openReplicatedLog, type ReplicatedLog } from 'holdfast/replicated-log';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import type { OrderBook } from '../../../systems/toystore/order/core/book.ts';
import type { OrderResult } from '../../../systems/toystore/order/core/events.ts';
import type {
  FindOrderResult,
  OrderReplica,
  PurchaseRequest,
} from '../../../systems/toystore/order/order-replica.ts';
import type { StoreDisagreement } from '../../../systems/toystore/order/stock-audit.ts';
import { OrderReplicaChecker } from '../../../systems/toystore/order/testing/replica-watch.ts';
import { peerPort } from '../log/group-replica.ts';
import { SimulatedCatalogClient } from './catalog-line.ts';
import { serveSimulatedRequests } from './exchange.ts';
import type { ToystoreScenarioParameters } from './plan.ts';

/** The port for requests from front ends. */
export const orderServicePort = 8211;

/** A replica that cannot open its disk is started again after a while, as a supervisor would. */
const retryMs = 500;

export type OrderServiceRequest =
  | { readonly kind: 'order'; readonly wish: PurchaseRequest }
  | { readonly kind: 'find'; readonly number: number };

export interface OrderReply {
  readonly answer: OrderResult | FindOrderResult;
  /** The leader, as far as this replica knows. */
  readonly leader: string | undefined;
}

/** The order service's real code, or a copy with a planted bug. */
export interface OrderServiceImplementation {
  readonly OrderBook: typeof OrderBook;
  readonly OrderReplica: typeof OrderReplica;
}

export function orderReplicaName(id: number): string {
  return `order-${id}`;
}

/** The machine to which a replica may move. */
export const spareMachineName = 'order-spare';

export function orderClusterMembers({ replicas }: ToystoreScenarioParameters): readonly Member[] {
  return Array.from({ length: replicas }, (_, index) => orderClusterMemberById(index + 1));
}

export function orderClusterMemberById(id: number): Member {
  return { id, address: `${orderReplicaName(id)}:${peerPort}` };
}

/**
 * One replica of the order service on a simulated host, across all its incarnations and without its HTTP
 * layer.
 */
export class SimulatedOrderReplica {
  readonly id: number;
  readonly machine: SimulatedHost;
  /** The members that it is given at its next start. */
  configured: readonly Member[];
  isInService: boolean;
  readonly #simulation: Simulation;
  readonly #plan: ToystoreScenarioParameters;
  readonly #code: OrderServiceImplementation;
  #log: ReplicatedLog | undefined;
  #book: OrderBook;
  /** The first invariant violation by this replica's purchase coordinator. */
  problem: string | undefined;
  /** The first disagreement with the catalog that this replica has reported. */
  disagreement: StoreDisagreement | undefined;

  constructor(
    simulation: Simulation,
    plan: ToystoreScenarioParameters,
    code: OrderServiceImplementation,
    {
      id,
      name,
      isInService,
    }: { readonly id: number; readonly name: string; readonly isInService: boolean },
  ) {
    this.#simulation = simulation;
    this.#plan = plan;
    this.#code = code;
    this.#book = new code.OrderBook();
    this.id = id;
    this.configured = orderClusterMembers(plan);
    this.isInService = isInService;
    this.machine = simulation.host(name);
    this.machine.boot((host) => {
      this.#log = undefined;
      if (this.isInService) this.#run(host);
    });
  }

  /** Undefined while the replica is down, paused or still replaying its journal. */
  get log(): ReplicatedLog | undefined {
    return this.machine.up && !this.machine.paused ? this.#log : undefined;
  }

  get book(): OrderBook {
    return this.#book;
  }

  #run(host: Host): void {
    const { name } = this.machine;
    const book = new this.#code.OrderBook();
    let replica: OrderReplica | undefined;
    this.#book = book;
    openReplicatedLog(
      {
        host,
        id: this.id,
        members: this.configured,
        folder: '/data',
        machine: book,
        segmentBytes: 32 * 1024,
        buffers: this.#plan.buffers,
        // This scenario wipes disks and restores old copies, so a recovering replica must wait for every peer
        // that may remember its earlier votes and acknowledgements.
        recallPatienceMs: Number.POSITIVE_INFINITY,
        // This is the setting of `holdfast up`.
        onStatus: (status) => replica?.onStatus(status),
        fatal: (message) => {
          this.#simulation.note(name, 'fatal', message);
          if (message.includes('leader lacks entry')) this.problem ??= `${name}: ${message}`;
          // Defer the crash, since crashing inside the host's own event would let the rest of that event run.
          this.#simulation.after(0, () => this.machine.crash('process'));
          this.#simulation.after(retryMs, () => {
            if (!this.machine.up) this.machine.restart();
          });
        },
        observe: (event) => {
          if (event.type !== 'committed' && event.type !== 'progress')
            this.#simulation.note(name, event.type, JSON.stringify(event));
        },
      },
      (opened) => {
        if (!opened.ok) {
          this.#simulation.note(name, 'not-opened', opened.message);
          host.clock.setTimer(retryMs, () => this.#run(host));
          return;
        }
        const { log } = opened;
        this.#log = log;
        const { clock } = host;
        const onBroken = (problem: string): void => {
          this.problem ??= `${name}: ${problem}`;
        };
        const watch = new OrderReplicaChecker({ clock, book, log, onBroken });
        const catalog = new SimulatedCatalogClient(this.#simulation, host, name);
        const onDisagreement = (disagreement: StoreDisagreement): void => {
          this.disagreement ??= disagreement;
        };
        replica = new this.#code.OrderReplica({ clock, catalog, log: watch.log, book, onDisagreement });
        host.network.listen(
          { host: '0.0.0.0', port: peerPort },
          (connection) => log.accept(connection),
          () => {},
        );
        serveOrders(host, log, replica, watch);
      },
    );
  }
}

function serveOrders(
  host: Host,
  log: ReplicatedLog,
  replica: OrderReplica,
  watch: OrderReplicaChecker,
): void {
  serveSimulatedRequests<OrderServiceRequest, OrderReply>(host, orderServicePort, (question, reply) => {
    const tell = (answer: OrderResult | FindOrderResult): void => {
      const { leader } = log.status();
      reply({ answer, leader: leader?.address.split(':')[0] });
    };
    if (question.kind === 'find') {
      replica.find(question.number, tell);
      return () => {};
    }
    const watched = watch.asks(question.wish);
    const leave = replica.order(question.wish, (answer) => {
      watched.told(answer);
      tell(answer);
    });
    return () => {
      watched.left();
      leave();
    };
  });
}
