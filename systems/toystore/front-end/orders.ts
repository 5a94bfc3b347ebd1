import { ApiError, HoldfastError } from 'holdfast';
import { type CallResponse, instanceAt } from 'holdfast/calls';
import type { Clock, Random, Timer } from 'holdfast/host';
import { LeaderClient } from 'holdfast/replicas';
import type { ServiceContext } from 'holdfast/service';
import { parseRetryAfterMs } from 'holdfast/std';
import { leaderOnlyParameter } from '../wire.ts';
import type { Order } from './contract.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { limits } from './limits.ts';

const purchaseDescription = { label: 'purchase', text: 'passes the purchase on to {to}' };

/** The client of the order service. */
export class OrderServiceClient {
  readonly #leader: LeaderClient;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #unwatch: (() => void) | undefined;

  /** Takes the replicas from the environment, or else from the registry. */
  constructor(context: ServiceContext, { orders, leaderCheckMs: checkMs }: FrontEndEnvironment) {
    this.#leader = new LeaderClient(context, {
      label: 'The order service',
      checkPath: `/orders/0?${leaderOnlyParameter}`,
      checkMs,
    });
    this.#clock = context.host.clock;
    this.#random = context.host.random;
    if (orders === undefined) {
      this.#unwatch = context.discovery.watch('toystore-order', (view) => {
        if (view.status === 'known') this.#leader.setReplicas(view.instances);
      });
    } else {
      const replicas = orders.map(({ id, address }) =>
        instanceAt(`toystore-order-${id}`, `http://${address}`),
      );
      this.#leader.setReplicas(replicas);
    }
  }

  /** Always sends an idempotency key, so that a retry at another replica does not buy twice. */
  async buy(
    json: Pick<Order, 'name' | 'quantity'>,
    given: string | undefined,
  ): Promise<{ order_number: number }> {
    const key = given || Buffer.from(this.#random.bytes(16)).toString('base64url');
    const response = await this.#leader.request({
      method: 'POST',
      path: '/orders',
      route: '/orders',
      json,
      headers: { 'idempotency-key': key },
      description: purchaseDescription,
      timeoutMs: limits.purchaseMs,
    });
    return dataOf(response);
  }

  /**
   * Resolves to undefined if the leader knows no such order. While no leader responds, the other replicas are
   * asked too, because each can serve the orders that it knows to be committed.
   */
  find(number: number): Promise<Order | undefined> {
    let timer: Timer | undefined;
    const atAnyReplica = new Promise<Order>((resolve) => {
      const askLater = (): void => {
        timer = this.#clock.setTimer(limits.replicaQueryMs, () => {
          // If no replica has the order, the request to the leader decides the outcome.
          this.#findAtAnyReplica(number).then(resolve, () => {});
          askLater();
        });
      };
      askLater();
    });
    return Promise.race([this.#findAtLeader(number), atAnyReplica]).finally(() => timer?.cancel());
  }

  async #findAtLeader(number: number): Promise<Order | undefined> {
    const path = `/orders/${number}?${leaderOnlyParameter}`;
    const response = await this.#leader.request({
      method: 'GET',
      path,
      route: '/orders/:number',
      timeoutMs: limits.orderQueryMs,
    });
    return response.status === 404 ? undefined : dataOf(response);
  }

  #findAtAnyReplica(number: number): Promise<Order> {
    const responses = this.#leader.readFromEach(`/orders/${number}`, limits.replicaQueryMs);
    return Promise.any(responses.map(async (response) => dataOf<Order>(await response)));
  }

  close(): Promise<void> {
    this.#unwatch?.();
    return this.#leader.close();
  }
}

/** Maps the order service's HTTP statuses to the errors that the contract declares. */
const reasons = new Map([
  [400, 'out_of_stock'],
  [404, 'not_found'],
  [409, 'key_reused'],
  [431, 'key_too_large'],
]);

function dataOf<Data>(response: CallResponse): Data {
  const { status, headers } = response;
  if (status === 200) return (response.json() as { data: Data }).data;
  const reason = reasons.get(status);
  if (reason === undefined && status !== 503) {
    throw new HoldfastError('internal', `The order service responded with status ${status}.`);
  }
  const { message } = (response.json() as { error: { message: string } }).error;
  if (reason !== undefined) throw new ApiError(reason, undefined, message);
  const retryAfterMs = parseRetryAfterMs(headers['retry-after']);
  throw new HoldfastError('unavailable', message, { retryAfterMs });
}
