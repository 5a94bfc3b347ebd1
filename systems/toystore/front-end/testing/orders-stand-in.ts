import { nodeHost } from 'holdfast/host/node';
import { defineService, type RunningService, startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { HoldfastError, keyHeader } from 'holdfast/std';
import { noRegistryEnvVariables } from './catalog-stand-in.ts';
import { limits } from './limits.ts';

interface Order {
  readonly number: number;
  readonly name: string;
  readonly quantity: number;
}

interface Asked {
  readonly replica: number;
  readonly key: string | undefined;
  readonly clusterKey: string | undefined;
  readonly body: unknown;
}

/** Three fake order replicas on real ports. The test chooses the leader and the outcome of purchases. */
export class FakeOrderReplicas {
  readonly ports: readonly number[];
  readonly orders: Order[] = [];
  /** Every purchase that reached a replica, leader or not. */
  readonly asked: Asked[] = [];
  leader: number | undefined = 3;
  /** Replicas that accept requests and never respond. */
  readonly hanging = new Set<number>();
  /** The replica that takes over when the next purchase reaches the leader. */
  successor: number | undefined;
  /** Whether followers report that a purchase may have been executed. */
  isUnsure = false;
  /** Replicas that refuse purchases because their disk is full. */
  readonly full = new Set<number>();
  readonly #byKey = new Map<string | undefined, Order>();
  readonly #services = new Map<number, RunningService>();

  constructor(ports: readonly number[]) {
    this.ports = ports;
  }

  static async start(): Promise<FakeOrderReplicas> {
    const cluster = new FakeOrderReplicas([await freePort(), await freePort(), await freePort()]);
    await Promise.all([1, 2, 3].map((id) => cluster.startReplica(id)));
    return cluster;
  }

  /** The variables that point a front end at these replicas. */
  get environment(): Record<string, string> {
    return Object.fromEntries(this.ports.map((port, index) => [`ORDER_PORT_${index + 1}`, String(port)]));
  }

  async startReplica(id: number): Promise<void> {
    const definition = defineService({
      name: 'toystore-order',
      errorBody: ({ status, message }) => ({ error: { code: status, message } }),
      http: (app) => {
        app.addHook('preHandler', async (request, reply) => {
          if (request.method === 'POST') {
            const { 'idempotency-key': key, [keyHeader]: clusterKey } = request.headers as Record<
              string,
              string
            >;
            this.asked.push({ replica: id, key, clusterKey, body: request.body });
          }
          if (request.method === 'POST' && this.successor !== undefined) {
            this.leader = this.successor;
            this.successor = undefined;
          }
          if (this.hanging.has(id)) return new Promise(() => {});
          if (this.leader !== id) return reply.code(421).send(this.#elsewhere());
          if (request.method !== 'POST' || !this.full.has(id)) return undefined;
          return reply.code(507).send({});
        });
        app.get<{ Params: { number: string } }>('/orders/:number', ({ params }) => {
          const order = this.orders[Number(params.number)];
          if (order === undefined) throw new HoldfastError('not_found', 'order not found');
          return { data: order };
        });
        app.post<{ Body: Omit<Order, 'number'> }>('/orders', ({ body, headers }) => {
          const key = String(headers['idempotency-key']);
          const { name, quantity } = body;
          const order = this.#byKey.get(key) ?? { number: this.orders.length, name, quantity };
          if (name === 'Nope') throw new HoldfastError('not_found', 'product not found');
          if (quantity > 100) throw new HoldfastError('invalid_argument', 'not enough stock');
          if (name === 'Abandoned') throw new HoldfastError('unavailable', 'the order was given up');
          this.#byKey.set(key, order);
          if (order.number === this.orders.length) this.orders.push(order);
          return { data: { order_number: order.number } };
        });
      },
    });
    const port = this.ports[id - 1] as number;
    this.#services.set(
      id,
      await startService(definition, {
        host: nodeHost({ faultsAllowed: false }),
        port,
        env: noRegistryEnvVariables,
      }),
    );
  }

  /** Stops a replica, breaking its connections and refusing new ones. */
  async stopReplica(id: number): Promise<void> {
    await this.#services.get(id)?.drain(limits.drainMs);
    this.#services.delete(id);
  }

  /** Removes all faults and makes replica 3 the leader. */
  async heal(): Promise<void> {
    this.hanging.clear();
    this.full.clear();
    this.leader = 3;
    this.successor = undefined;
    this.isUnsure = false;
    await Promise.all([1, 2, 3].filter((id) => !this.#services.has(id)).map((id) => this.startReplica(id)));
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#services.keys()].map((id) => this.stopReplica(id)));
  }

  #elsewhere(): unknown {
    const { leader } = this;
    const address = leader === undefined ? undefined : `127.0.0.1:${this.ports[leader - 1]}`;
    return {
      error: { code: 421, message: 'another replica leads' },
      leader: leader === undefined ? null : { id: leader, address },
      ...(this.isUnsure ? { may_have_executed: true } : {}),
    };
  }
}
