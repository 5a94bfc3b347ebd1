import type { Append, NumberRead } from 'holdfast/checkers';
import type { DrillContext } from 'holdfast/topology';
import { limits } from './limits.ts';
import type { Order, ToystoreResponse } from './store-client.ts';

/** Formats an order as the log checker sees it, such as `1 Tux`. */
export function formatOrderForLogChecker({ name, quantity }: Omit<Order, 'number'>): string {
  return `${quantity} ${name}`;
}

/** A client's request and its response. */
export interface RecordedRequest<Data = unknown> {
  readonly client: string;
  readonly callMs: number;
  readonly returnMs: number;
  readonly reply: ToystoreResponse<Data>;
}

export interface ViolationCounters {
  /** Error responses and broken connections. */
  readonly errors: ViolationCounter;
  /** Orders that were read back with different contents, or were not found. */
  readonly mismatches: ViolationCounter;
}

export function newViolationCounters(): ViolationCounters {
  return { errors: new ViolationCounter(), mismatches: new ViolationCounter() };
}

/** Records the clients' requests and responses for the log checker, and their errors. */
export class ClientRequestHistory {
  readonly #record: DrillContext['record'];
  readonly appends: Append[] = [];
  readonly reads: NumberRead[] = [];
  readonly errors: ViolationCounter;
  readonly mismatches: ViolationCounter;

  /** The histories of several stores may share their counters. */
  constructor(
    record: DrillContext['record'] = () => {},
    counters: ViolationCounters = newViolationCounters(),
  ) {
    this.#record = record;
    this.errors = counters.errors;
    this.mismatches = counters.mismatches;
  }

  lookedUp(toy: string, exchange: RecordedRequest): void {
    if (exchange.reply.data === undefined) this.#failed(exchange, `look ${toy} up`);
    else this.#served(exchange);
  }

  ordered(purchase: Omit<Order, 'number'>, exchange: RecordedRequest<{ order_number: number }>): void {
    const { client, callMs, returnMs } = rounded(exchange);
    const request = { client, callMs, input: formatOrderForLogChecker(purchase) };
    const { status, data, problem } = exchange.reply;
    // The contract guarantees that these requests had no effect.
    const isRefused = status === 400 || status === 404 || status === 503;
    const output = isRefused ? 'failed' : data?.order_number;
    this.appends.push(output === undefined ? request : { ...request, answer: { returnMs, output } });
    // Being sold out is not an error, because another client may have bought the last unit.
    const isSoldOut = status === 400 && problem.includes('not enough stock');
    if (data !== undefined || isSoldOut) this.#served(exchange);
    else this.#failed(exchange, `order ${purchase.name}`);
  }

  queried(order: Order, exchange: RecordedRequest<Order>): void {
    const { client, callMs, returnMs } = rounded(exchange);
    const { status, data } = exchange.reply;
    const found = data === undefined ? null : formatOrderForLogChecker(data);
    if (data === undefined && status !== 404) {
      this.#failed(exchange, `read order ${order.number}`);
      return;
    }
    this.#served(exchange);
    this.reads.push({ client, callMs, input: order.number, answer: { returnMs, output: found } });
    if (found === formatOrderForLogChecker(order) && data?.number === order.number) return;
    const made = `Order ${order.number} of ${client} was ${formatOrderForLogChecker(order)}`;
    this.mismatches.add(`${made} and reads ${found ?? 'not found'}.`);
  }

  #served({ client, callMs }: RecordedRequest): void {
    this.#record({ client, startMs: callMs });
  }

  #failed({ client, callMs, reply }: RecordedRequest, what: string): void {
    const error = `could not ${what}: ${reply.problem}`;
    this.errors.add(`${client} ${error}`);
    this.#record({ client, startMs: callMs, error });
  }
}

/** Counts violations and keeps the messages of the first few. */
export class ViolationCounter {
  readonly first: string[] = [];
  count = 0;

  add(message: string): void {
    this.count += 1;
    if (this.first.length < limits.shownMax) this.first.push(message);
  }
}

/**
 * Rounds the start time down and the end time up to hundredths, so that overlapping operations still overlap.
 */
function rounded({ client, callMs, returnMs }: RecordedRequest): Omit<RecordedRequest, 'reply'> {
  return { client, callMs: Math.floor(callMs * 100) / 100, returnMs: Math.ceil(returnMs * 100) / 100 };
}
