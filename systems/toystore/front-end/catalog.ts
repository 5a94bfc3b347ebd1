import { type CallResponse, type Calls, currentContext } from 'holdfast/calls';
import { after, type Clock } from 'holdfast/host';
import { HoldfastError } from 'holdfast/std';
import type { Product } from './contract.ts';
import { limits } from './limits.ts';
import { catalogService } from './places.ts';

export interface CatalogOptions {
  readonly calls: Calls;
  readonly clock: Clock;
}

/**
 * The client of the catalog service. The catalog has one instance, so reads wait up to a few seconds while it
 * restarts.
 */
export class Catalog {
  readonly #options: CatalogOptions;

  constructor(options: CatalogOptions) {
    this.#options = options;
  }

  /** Returns a product, or undefined if it does not exist. */
  async product(name: string): Promise<Product | undefined> {
    const response = await this.#get(`/products/${encodeURIComponent(name)}`);
    return response.status === 404 ? undefined : dataOf(response);
  }

  async products(): Promise<Product[]> {
    return dataOf(await this.#get('/products'));
  }

  async #get(path: string): Promise<CallResponse> {
    const { calls, clock } = this.#options;
    const ownMs = clock.nowMs() + limits.catalogTimeoutMs;
    const endMs = Math.min(ownMs, currentContext()?.deadlineMs ?? ownMs);
    for (
      let restMs: number = limits.catalogRestMs;
      ;
      restMs = Math.min(2 * restMs, limits.catalogRestMsMax)
    ) {
      const response = await calls.request(catalogService, { path }).catch(failureOf);
      if (!(response instanceof HoldfastError) && response.status !== 503) return response;
      if (clock.nowMs() + restMs >= endMs) throw away(response);
      await after(clock, restMs);
    }
  }
}

function dataOf<Data>(response: CallResponse): Data {
  if (response.status === 200) return (response.json() as { data: Data }).data;
  throw new HoldfastError('internal', `The catalog responded with status ${response.status}.`);
}

function failureOf(error: unknown): HoldfastError {
  if (error instanceof HoldfastError && error.retryable) return error;
  throw error;
}

function away(last: CallResponse | HoldfastError): HoldfastError {
  const cause = last instanceof HoldfastError ? last : undefined;
  const text = 'The catalog cannot be reached right now. Try again in a moment.';
  return new HoldfastError('unavailable', text, { cause, retryAfterMs: 1_000 });
}
