import { CallContext, type CallResponse, type Calls, type RequestOptions } from 'holdfast/calls';
import type { Random } from 'holdfast/host';
import { keyHeaders } from 'holdfast/service';
import { describeError } from 'holdfast/std';
import type { Logger } from 'holdfast/telemetry';
import type { CatalogResult } from './core/events.ts';
import { limits } from './limits.ts';
import type { Catalog } from './order-replica.ts';

export const catalogService = 'toystore-catalog';

export interface CatalogCallsOptions {
  readonly calls: Calls;
  readonly random: Random;
  readonly clusterKey: string | undefined;
  readonly log: Logger;
}

/** The catalog over HTTP. */
export class CatalogCalls implements Catalog {
  readonly #options: CatalogCallsOptions;
  #isAway = false;

  constructor(options: CatalogCallsOptions) {
    this.#options = options;
  }

  readonly take: Catalog['take'] = ({ request, name, quantity, settledBelow }, done, traceparent) => {
    const json = { request_id: request, name, quantity, settled_below: settledBelow };
    void this.#call({ method: 'POST', path: '/orders', json }, traceparent).then(done);
  };

  readonly release: Catalog['release'] = (request, done) => {
    void this.#call({ method: 'DELETE', path: `/orders/${request}` }).then(done);
  };

  async #call(request: RequestOptions, traceparent?: string): Promise<CatalogResult> {
    const { calls, random, clusterKey } = this.#options;
    const response = await calls
      .request(catalogService, {
        ...request,
        headers: keyHeaders(clusterKey),
        // A request is deduplicated by its id.
        idempotent: true,
        timeoutMs: limits.catalogTimeoutMs,
        attemptTimeoutMs: limits.catalogTimeoutMs,
        // The call has its own context, since it may continue after the client has left.
        context: new CallContext({ random, traceparent }),
      })
      .catch((error: unknown) => describeError(error));
    const verdict =
      typeof response === 'string' ? undefined : verdictOf(response, request.method === 'DELETE');
    this.#note(
      verdict !== undefined,
      typeof response === 'string' ? response : `status ${response.status}`,
    );
    return verdict ?? { kind: 'unanswered' };
  }

  #note(isThere: boolean, what: string): void {
    if (isThere !== this.#isAway) return;
    this.#isAway = !isThere;
    const { log } = this.#options;
    if (isThere) log.info('the catalog responds again');
    else log.warn({ error: `The catalog does not respond, and orders wait for it: ${what}` });
  }
}

/** Returns undefined if the response is not a verdict, so that the call has to be retried. */
function verdictOf({ status }: CallResponse, isRelease: boolean): CatalogResult | undefined {
  if (isRelease) return status === 200 ? { kind: 'released' } : undefined;
  switch (status) {
    case 200:
      return { kind: 'taken' };
    case 404:
      return { kind: 'refused', why: 'unknown-product' };
    case 400:
      return { kind: 'refused', why: 'not-enough-stock' };
    case 409:
      return { kind: 'released' };
    default:
      return undefined;
  }
}
