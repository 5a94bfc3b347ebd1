import { HoldfastError } from 'holdfast';
import { type CallResponse, currentContext } from 'holdfast/calls';
import { after } from 'holdfast/host';
import type { ServiceContext } from 'holdfast/service';
import { doublingMs } from 'holdfast/std';
import { catalogServiceName } from '../addresses.ts';
import type { Product } from '../product.ts';
import { limits } from './limits.ts';

/** Reads a product from the catalog. Resolves to undefined if it does not exist. */
export async function fetchProduct(context: ServiceContext, name: string): Promise<Product | undefined> {
  const response = await get(context, `/products/${encodeURIComponent(name)}`, '/products/:name');
  return response.status === 404 ? undefined : dataOf(response);
}

export async function fetchProducts(context: ServiceContext): Promise<Product[]> {
  return dataOf(await get(context, '/products'));
}

/**
 * Sends a GET to the catalog. It has only one instance, so a read waits up to a few seconds while it
 * restarts.
 */
async function get(
  { calls, host: { clock } }: ServiceContext,
  path: string,
  route = path,
): Promise<CallResponse> {
  const ownMs = clock.nowMs() + limits.catalogTimeoutMs;
  const endMs = Math.min(ownMs, currentContext()?.deadlineMs ?? ownMs);
  for (let attempt = 0; ; attempt++) {
    let cause: HoldfastError | undefined;
    try {
      const response = await calls.request(catalogServiceName, { path, route });
      if (response.status !== 503) return response;
    } catch (error) {
      if (!(error instanceof HoldfastError && error.retryable)) throw error;
      cause = error;
    }
    const restMs = doublingMs(limits.catalogRestMs, attempt, limits.catalogRestMsMax);
    if (clock.nowMs() + restMs >= endMs) {
      const text = 'The catalog cannot be reached right now. Try again in a moment.';
      throw new HoldfastError('unavailable', text, { cause, retryAfterMs: 1_000 });
    }
    await after(clock, restMs);
  }
}

function dataOf<Data>(response: CallResponse): Data {
  if (response.status === 200) return (response.json() as { data: Data }).data;
  throw new HoldfastError('internal', `The catalog responded with status ${response.status}.`);
}
