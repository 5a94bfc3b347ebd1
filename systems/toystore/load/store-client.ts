import { Pool } from 'undici';
import { exchange } from './exchange.ts';
import { limits } from './limits.ts';

export interface Toy {
  readonly name: string;
  readonly quantity: number;
}

export interface Order {
  readonly number: number;
  readonly name: string;
  readonly quantity: number;
}

/** A response. Without a status it is unknown whether the request was executed. */
export interface Reply<Data> {
  readonly status: number | undefined;
  /** Undefined unless the status is 200 and the body what the contract says. */
  readonly data: Data | undefined;
  /** The error message, for users. */
  readonly problem: string;
}

/** An HTTP client of the toy store, with keep-alive connections and one request at a time on each. */
export class StoreClient {
  readonly #pool: Pool;

  constructor(origin: string, connections: number) {
    const { responseTimeoutMs } = limits;
    this.#pool = new Pool(origin, {
      connections,
      headersTimeout: responseTimeoutMs,
      bodyTimeout: responseTimeoutMs,
    });
  }

  toys(): Promise<Reply<readonly Toy[]>> {
    return this.#call('GET', '/products', (data) => Array.isArray(data) && data.every(isToy));
  }

  lookUp(name: string): Promise<Reply<Toy>> {
    const path = `/products/${encodeURIComponent(name)}`;
    return this.#call('GET', path, (data) => isToy(data) && data.name === name);
  }

  order(name: string, quantity: number): Promise<Reply<{ readonly order_number: number }>> {
    const body = JSON.stringify({ name, quantity });
    return this.#call('POST', '/orders', (data) => isNumber(fieldsOf(data).order_number), body);
  }

  query(number: number): Promise<Reply<Order>> {
    return this.#call('GET', `/orders/${number}`, isOrder);
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }

  async #call<Data>(
    method: 'GET' | 'POST',
    path: string,
    isRight: (data: unknown) => boolean,
    body?: string,
  ): Promise<Reply<Data>> {
    try {
      const headers = body === undefined ? {} : { 'content-type': 'application/json' };
      const { status, text } = await exchange(this.#pool, { method, path, headers, body: body ?? null });
      const data = dataIn(text);
      if (status === 200 && isRight(data)) return { status, data: data as Data, problem: '' };
      return { status, data: undefined, problem: `${status} ${text.slice(0, 200)}` };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return { status: undefined, data: undefined, problem: code ?? message };
    }
  }
}

function dataIn(text: string): unknown {
  try {
    return fieldsOf(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

export function isOrder(value: unknown): value is Order {
  const { number, name, quantity } = fieldsOf(value);
  return isNumber(number) && typeof name === 'string' && isNumber(quantity);
}

function isToy(value: unknown): value is Toy {
  const { name, quantity } = fieldsOf(value);
  return typeof name === 'string' && isNumber(quantity);
}

function isNumber(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
