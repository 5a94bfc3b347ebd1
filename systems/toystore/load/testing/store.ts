import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { RunningInstance } from 'holdfast/topology';

/** The fault to inject. Most affect every tenth order. */
export type FakeToystoreFault =
  | 'loses it'
  | 'gives its number twice'
  | 'takes another toy for it'
  | 'says that it failed, and takes it'
  | 'makes it twice'
  | 'answers 500'
  | 'breaks the connection'
  | 'keeps it from a replica';

interface Order {
  readonly number: number;
  readonly name: string;
  readonly quantity: number;
}

/**
 * A fake toy store, with front end and replicas in one small server. It injects known faults, which the load
 * generator must detect.
 */
export class FakeToystore {
  /** The delay of every response. */
  delayMs = 0;
  /** The number of requests received, and of those currently delayed. */
  asked = 0;
  waiting = 0;
  readonly orders: Order[] = [];
  readonly #fault: FakeToystoreFault | undefined;
  readonly #server: Server;
  readonly #stock = new Map([
    ['Tux', 10_000],
    ['Lego & "Co"', 10_000],
    ['Sold out', 0],
  ]);
  #purchases = 0;
  #next = 0;
  /** The leader id that its replicas report. */
  leader = 3;

  private constructor(fault: FakeToystoreFault | undefined) {
    this.#fault = fault;
    this.#server = createServer((request, response) => {
      void this.#answer(request).then(([status, body]) => {
        if (status === 0) response.destroy();
        else response.writeHead(status).end(JSON.stringify(body));
      });
    });
  }

  static async start(fault?: FakeToystoreFault): Promise<FakeToystore> {
    const store = new FakeToystore(fault);
    await once(store.#server.listen(0, '127.0.0.1'), 'listening');
    return store;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get address(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get replicas(): readonly RunningInstance[] {
    return [1, 2, 3].map((id) => ({
      name: `toystore-order-${id}`,
      address: `${this.address}/replica-${id}`,
    }));
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  async #answer(request: IncomingMessage): Promise<readonly [status: number, body: unknown]> {
    const body = Buffer.concat(await request.toArray()).toString();
    this.asked += 1;
    if (this.delayMs > 0) {
      this.waiting += 1;
      await setTimeout(this.delayMs);
      this.waiting -= 1;
    }
    const [, first = '', second, third] = decodeURIComponent(request.url ?? '').split('/');
    if (first.startsWith('replica-')) return this.#answerAsReplica(first, second ?? '', Number(third));
    const toy = (name: string): unknown => ({ name, price: 1, quantity: this.#stock.get(name) });
    if (first === 'products' && second === undefined)
      return [200, { data: [...this.#stock.keys()].map(toy) }];
    if (first === 'products' && this.#stock.has(second ?? '')) return [200, { data: toy(second ?? '') }];
    if (request.method === 'POST') return this.#take(JSON.parse(body) as Omit<Order, 'number'>);
    const found = this.orders.find(({ number }) => number === Number(second));
    return found === undefined ? refused(404, 'order not found') : [200, { data: found }];
  }

  #answerAsReplica(replica: string, what: string, after: number): readonly [status: number, body: unknown] {
    if (what === 'leader') return [200, { leader_id: this.leader, term: 1 }];
    if (what === 'get_last_order_number') return [200, { order_number: this.orders.at(-1)?.number ?? -1 }];
    const isKept = this.#fault === 'keeps it from a replica' && replica === 'replica-2';
    const orders = isKept ? this.orders.slice(0, -1) : this.orders;
    // Return the orders in pages, as a replica with many orders would.
    return [200, { orders: orders.filter(({ number }) => number > after).slice(0, 50) }];
  }

  #take({ name, quantity }: Omit<Order, 'number'>): readonly [status: number, body: unknown] {
    const fault = ++this.#purchases % 10 === 0 ? this.#fault : undefined;
    if (fault === 'answers 500') return refused(500, 'no idea');
    if (fault === 'gives its number twice') return [200, { data: { order_number: this.#next - 1 } }];
    const number = this.#next++;
    const taken = fault === 'takes another toy for it' ? 'Sold out' : name;
    if (fault !== 'loses it') this.orders.push({ number, name: taken, quantity });
    if (fault === 'makes it twice') this.orders.push({ number: this.#next++, name, quantity });
    if (fault === 'says that it failed, and takes it') return refused(503, 'try later');
    if (fault === 'breaks the connection') return [0, undefined];
    return [200, { data: { order_number: number } }];
  }
}

const refused = (code: number, message: string): readonly [status: number, body: unknown] => [
  code,
  { error: { code, message } },
];
