import { jsonOrUndefined } from 'holdfast/std';
import { type Dispatcher, Pool } from 'undici';
import { z } from 'zod';
import { cacheStatusHeader } from '../wire.ts';
import { sendAndReadResponse } from './exchange.ts';
import { limits } from './limits.ts';

const Count = z.int().nonnegative();
const Toy = z.object({ name: z.string(), quantity: Count });
const Toys = z.array(Toy);
const Receipt = z.object({ order_number: Count });
export const Order = z.object({ number: Count, name: z.string(), quantity: Count });

export type Order = z.infer<typeof Order>;

/** A response. Without a status it is unknown whether the request was executed. */
export interface ToystoreResponse<Data> {
  readonly status: number | undefined;
  /** Undefined unless the status is 200 and the body is what the contract says. */
  readonly data: Data | undefined;
  /** The error message, for users. */
  readonly problem: string;
  /** Set for a lookup at a front end with a cache. */
  readonly isCacheHit?: boolean | undefined;
}

/** An HTTP client of the toy store, with keep-alive connections and one request at a time on each. */
export class ToystoreHttpClient {
  readonly #pool: Pool;

  constructor(origin: string, connections: number) {
    const { responseTimeoutMs } = limits;
    this.#pool = new Pool(origin, {
      connections,
      headersTimeout: responseTimeoutMs,
      bodyTimeout: responseTimeoutMs,
    });
  }

  toys(): Promise<ToystoreResponse<z.infer<typeof Toys>>> {
    return this.#call({ method: 'GET', path: '/products' }, Toys);
  }

  lookUp(name: string): Promise<ToystoreResponse<z.infer<typeof Toy>>> {
    const path = `/products/${encodeURIComponent(name)}`;
    return this.#call({ method: 'GET', path }, Toy, (toy) => toy.name === name);
  }

  order(name: string, quantity: number): Promise<ToystoreResponse<z.infer<typeof Receipt>>> {
    const headers = { 'content-type': 'application/json' };
    const body = JSON.stringify({ name, quantity });
    return this.#call({ method: 'POST', path: '/orders', headers, body }, Receipt);
  }

  query(number: number): Promise<ToystoreResponse<Order>> {
    return this.#call({ method: 'GET', path: `/orders/${number}` }, Order);
  }

  close(): Promise<void> {
    return this.#pool.destroy();
  }

  async #call<Data>(
    request: Dispatcher.DispatchOptions,
    schema: z.ZodType<Data>,
    isExpected = (_data: Data) => true,
  ): Promise<ToystoreResponse<Data>> {
    try {
      const { status, headers, text } = await sendAndReadResponse(this.#pool, request);
      const { data } = schema.safeParse((jsonOrUndefined(text) as { data?: unknown } | undefined)?.data);
      if (status === 200 && data !== undefined && isExpected(data)) {
        const cacheStatus = headers[cacheStatusHeader];
        const isCacheHit = cacheStatus === undefined ? undefined : cacheStatus === 'hit';
        return { status, data, problem: '', isCacheHit };
      }
      return { status, data: undefined, problem: `${status} ${text.slice(0, 200)}` };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      return { status: undefined, data: undefined, problem: code ?? message };
    }
  }
}
