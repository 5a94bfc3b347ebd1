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

/** The response of GET `/_holdfast/vector`. */
export interface VectorResponse {
  readonly vector: Readonly<Record<string, number>>;
}

/** The key that the front page's experiment writes. */
export const experimentKey = 'experiment-colour';

/** What a replica notes in the message record, under the topic `store`. */
export interface NotedStoreState extends VectorResponse {
  /** The write that the experiment's key holds. Its value is a payload, so the record does not have it. */
  readonly write: Pick<KeyVersion, 'life' | 'sequence'> | null;
}

function notedStateOf(store: CausalStore): NotedStoreState {
  const version = store.version(experimentKey);
  const write = version === undefined ? null : { life: version.life, sequence: version.sequence };
  return { vector: store.vector(), write };
}

function describeStoreChange(
  { write: before }: NotedStoreState,
  { write }: NotedStoreState,
): string | undefined {
  const isSameWrite = before?.life === write?.life && before?.sequence === write?.sequence;
  if (isSameWrite || write === null) return undefined;
  if (before === null) return 'takes a write as the first value of the key';
  return 'takes a write as the new value of the key';
}

/**
 * Adds diagnostic routes, which ignore causal metadata. One returns the value that this replica holds for a
 * key, with the write that set it, and the other its version vector.
 */
export function addKvsKeyVersionRoute(
  app: FastifyInstance,
  store: CausalStore,
  { requireKey, host }: Pick<ServiceContext, 'requireKey' | 'host'>,
): void {
  host.messages?.track('store', () => notedStateOf(store), describeStoreChange);

  const options = { onRequest: requireKey };
  app.get<{ Querystring: { key?: unknown } }>('/_holdfast/version', options, ({ query: { key } }) => {
    if (typeof key !== 'string') throw new HoldfastError('invalid_argument', 'Name one key: ?key=a');
    return { version: store.version(key) ?? null } satisfies KeyVersionResponse;
  });
  app.get('/_holdfast/vector', options, (): VectorResponse => ({ vector: store.vector() }));
}
