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
    const answer = await this.#get(`/products/${encodeURIComponent(name)}`);
    return answer.status === 404 ? undefined : dataOf(answer);
  }

  async products(): Promise<Product[]> {
    return dataOf(await this.#get('/products'));
  }

  async #get(path: string): Promise<CallResponse> {
    const { calls, clock } = this.#options;
    const ownMs = clock.nowMs() + limits.catalogPatienceMs;
    const endMs = Math.min(ownMs, currentContext()?.deadlineMs ?? ownMs);
    for (
      let restMs: number = limits.catalogRestMs;
      ;
      restMs = Math.min(2 * restMs, limits.catalogRestMsMax)
    ) {
      const answer = await calls.request(catalogService, { path }).catch(failureOf);
      if (!(answer instanceof HoldfastError) && answer.status !== 503) return answer;
      if (clock.nowMs() + restMs >= endMs) throw away(answer);
      await after(clock, restMs);
    }
  }
}

function dataOf<Data>(answer: CallResponse): Data {
  if (answer.status === 200) return (answer.json() as { data: Data }).data;
  throw new HoldfastError('internal', `The catalog responded with status ${answer.status}.`);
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
