import { ApiError, HoldfastError } from 'holdfast';
import { type CallResponse, instanceAt } from 'holdfast/calls';
import type { Random } from 'holdfast/host';
import { LeaderClient } from 'holdfast/replicas';
import type { ServiceContext } from 'holdfast/service';
import type { Order } from './contract.ts';
import type { FrontEndEnvironment } from './environment.ts';
import { limits } from './limits.ts';

/** The client of the order service, whose responses have the front end's format. */
export class OrderServiceClient {
  readonly #leader: LeaderClient;
  readonly #random: Random;
  readonly #unwatch: (() => void) | undefined;

  /** Takes the replicas from the environment, or else from the registry. */
  constructor(context: ServiceContext, { orders, leaderCheckMs: checkMs }: FrontEndEnvironment) {
    this.#leader = new LeaderClient(context, {
      label: 'The order service',
      checkPath: '/orders/0',
      checkMs,
    });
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
    json: Omit<Order, 'number'>,
    given: string | undefined,
  ): Promise<{ data: { order_number: number } }> {
    const key = given || Buffer.from(this.#random.bytes(16)).toString('base64url');
    const request = { method: 'POST', path: '/orders', json, headers: { 'idempotency-key': key } } as const;
    return bodyOf(await this.#leader.request({ ...request, timeoutMs: limits.purchaseMs }));
  }

  async find(number: number): Promise<{ data: Order }> {
    const path = `/orders/${number}`;
    return bodyOf(await this.#leader.request({ method: 'GET', path, timeoutMs: limits.orderQueryMs }));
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
  [431, 'key_too_large'],
]);

function bodyOf<Body>(response: CallResponse): Body {
  const { status, headers } = response;
  if (status === 200) return response.json() as Body;
  const reason = reasons.get(status);
  if (reason === undefined && status !== 503) {
    throw new HoldfastError('internal', `The order service responded with status ${status}.`);
  }
  const { message } = (response.json() as { error: { message: string } }).error;
  if (reason !== undefined) throw new ApiError(reason, undefined, message);
  const retryAfterMs = Number(headers['retry-after']) * 1_000;
  throw new HoldfastError('unavailable', message, retryAfterMs >= 0 ? { retryAfterMs } : {});
}
