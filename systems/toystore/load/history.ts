import type { Append, NumberRead } from 'holdfast/checkers';
import { limits } from './limits.ts';
import type { Order, Reply, Toy } from './store-client.ts';

/** Formats an order as the log checker sees it, such as `1 Tux`. */
export function contentOf({ name, quantity }: Omit<Order, 'number'>): string {
  return `${quantity} ${name}`;
}

/** An error or a wrong result that a client saw. */
export interface Complaint {
  readonly atMs: number;
  readonly text: string;
}

interface ClientRequest {
  readonly client: string;
  readonly callMs: number;
  readonly returnMs: number;
}

/** Called for every request of a client. `error` says why it failed. */
export type OnRequest = (request: { client: string; startMs: number; error?: string | undefined }) => void;

/** Records the clients' requests and responses for the log checker, and their errors. */
export class ClientHistory {
  readonly #onRequest: OnRequest;
  readonly appends: Append[] = [];
  readonly reads: NumberRead[] = [];
  /** Error responses and broken connections. */
  readonly errors = new Violations();
  /** Orders that read back as something else, or not at all. */
  readonly mismatches = new Violations();

  constructor(onRequest: OnRequest = () => {}) {
    this.#onRequest = onRequest;
  }

  lookedUp(request: ClientRequest, toy: string, { data, problem }: Reply<Toy>): void {
    if (data === undefined) this.#failed(request, `look ${toy} up`, problem);
    else this.#served(request);
  }

  ordered(
    requested: ClientRequest,
    wish: Omit<Order, 'number'>,
    reply: Reply<{ readonly order_number: number }>,
  ): void {
    const { client, callMs, returnMs } = rounded(requested);
    const request = { client, callMs, input: contentOf(wish) };
    const { status, data, problem } = reply;
    if (data !== undefined) {
      this.appends.push({ ...request, answer: { returnMs, output: data.order_number } });
      this.#served(requested);
      return;
    }
    // The contract guarantees that these requests had no effect.
    const isRefused = status === 400 || status === 404 || status === 503;
    this.appends.push(isRefused ? { ...request, answer: { returnMs, output: 'failed' } } : request);
    // Another client may have taken the last one.
    if (status === 400 && problem.includes('not enough stock')) this.#served(requested);
    else this.#failed(requested, `order ${wish.name}`, problem);
  }

  queried(request: ClientRequest, order: Order, reply: Reply<Order>): void {
    const { client, callMs, returnMs } = rounded(request);
    const { status, data, problem } = reply;
    const found = data === undefined ? null : contentOf(data);
    if (data === undefined && status !== 404) {
      this.#failed(request, `read order ${order.number}`, problem);
      return;
    }
    this.#served(request);
    this.reads.push({ client, callMs, input: order.number, answer: { returnMs, output: found } });
    if (found === contentOf(order) && data?.number === order.number) return;
    const made = `Order ${order.number} of ${client} was ${contentOf(order)}`;
    const text = `${made} and reads ${found ?? 'not found'}.`;
    this.mismatches.add({ atMs: returnMs, text });
  }

  #served({ client, callMs }: ClientRequest): void {
    this.#onRequest({ client, startMs: callMs });
  }

  #failed({ client, callMs, returnMs }: ClientRequest, what: string, problem: string): void {
    this.errors.add({ atMs: returnMs, text: `${client} could not ${what}: ${problem}` });
    this.#onRequest({ client, startMs: callMs, error: `could not ${what}: ${problem}` });
  }
}

/** Counts violations and keeps the first few. */
export class Violations {
  readonly first: Complaint[] = [];
  count = 0;

  add(complaint: Complaint): void {
    this.count += 1;
    if (this.first.length < limits.shownMax) this.first.push(complaint);
  }
}

/** Rounds outwards to hundredths, so that overlapping operations still overlap. */
function rounded({ client, callMs, returnMs }: ClientRequest): ClientRequest {
  return { client, callMs: Math.floor(callMs * 100) / 100, returnMs: Math.ceil(returnMs * 100) / 100 };
}
