import type { FastifyInstance } from 'fastify';
import type { CausalStore, KeyVersion } from 'holdfast/causal-store';
import type { ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';

/**
 * The response of GET `/_holdfast/version?key=a`. Null means that this replica knows of no write to the key.
 */
export interface KeyVersionResponse {
  readonly version: KeyVersion | null;
}

/**
 * Adds a diagnostic route that returns the value that this replica holds for a key, and the write that set
 * it. The route ignores causal metadata.
 */
export function addKvsKeyVersionRoute(
  app: FastifyInstance,
  store: CausalStore,
  { requireKey }: Pick<ServiceContext, 'requireKey'>,
): void {
  const options = { onRequest: requireKey };
  app.get<{ Querystring: { key?: unknown } }>('/_holdfast/version', options, ({ query: { key } }) => {
    if (typeof key !== 'string') throw new HoldfastError('invalid_argument', 'Name one key: ?key=a');
    return { version: store.version(key) ?? null } satisfies KeyVersionResponse;
  });
}
