import { CallContext, type CallResponse, type RequestOptions } from 'holdfast/calls';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { describeError } from 'holdfast/std';
import { catalogServiceName } from '../addresses.ts';
import { priceHeader, settledHeader, unitsTakenHeader } from '../wire.ts';
import type { CatalogReservationResult } from './core/events.ts';
import { limits } from './limits.ts';
import type { CatalogClient } from './order-replica.ts';

const takeDescription = { label: 'take stock', text: 'asks {to} to take the toy from its stock' };

/** Returns a client of the catalog. It logs when the catalog stops and resumes responding. */
export function catalogClient({ calls, host, env, log }: ServiceContext): CatalogClient {
  let isDown = false;

  async function call(request: RequestOptions, traceparent?: string): Promise<CatalogReservationResult> {
    const response = await calls
      .request(catalogServiceName, {
        ...request,
        headers: keyHeaders(env.clusterKey),
        // A request is deduplicated by its id.
        idempotent: true,
        timeoutMs: limits.catalogTimeoutMs,
        attemptTimeoutMs: limits.catalogTimeoutMs,
        // The call has its own context, since it may continue after the client has left.
        context: new CallContext({ random: host.random, traceparent }),
      })
      .catch(describeError);
    if (typeof response === 'string') return failed(response);
    const verdict = verdictOf(response, request.method === 'DELETE');
    if (verdict === undefined) return failed(`status ${response.status}`);
    if (isDown) log.info('the catalog responds again');
    isDown = false;
    return verdict;
  }

  function failed(why: string): CatalogReservationResult {
    if (!isDown) log.warn({ error: `The catalog does not respond, and orders wait for it: ${why}` });
    isDown = true;
    return { kind: 'unanswered' };
  }

  return {
    take({ request, name, quantity, settledBelow }, done, traceparent) {
      const json = { request_id: request, name, quantity, settled_below: settledBelow };
      const take = {
        method: 'POST',
        path: '/orders',
        route: '/orders',
        json,
        description: takeDescription,
      };
      void call(take, traceparent).then(done);
    },
    release(request, done) {
      void call({ method: 'DELETE', path: `/orders/${request}`, route: '/orders/:id' }).then(done);
    },
  };
}

/** Returns undefined if the response is not a definite outcome, so that the call has to be retried. */
function verdictOf(
  { status, headers }: CallResponse,
  isRelease: boolean,
): CatalogReservationResult | undefined {
  if (isRelease) return status === 200 ? { kind: 'released' } : undefined;
  switch (status) {
    case 200:
      return {
        kind: 'taken',
        price: Number(headers[priceHeader]),
        unitsTaken: Number(headers[unitsTakenHeader]),
      };
    case 404:
      return { kind: 'refused', why: 'unknown-product' };
    case 400:
      return { kind: 'refused', why: 'not-enough-stock' };
    case 409:
      return { kind: settledHeader in headers ? 'settled' : 'released' };
    default:
      return undefined;
  }
}
