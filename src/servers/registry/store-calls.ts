import { HoldfastError } from '../../foundation/std/index.ts';
import {
  type Listing,
  type ListOutcome,
  limits,
  type PutOutcome,
  type PutRequest,
  type RegistryStore,
  type RemoveOutcome,
  type RemoveRequest,
  type Unavailable,
} from '../../network/registry/index.ts';

/**
 * Adapts the store's results for the route handlers. Each throws `unavailable` if the store is unavailable.
 */

/** Throws `resource_exhausted` if the registry is full, and `already_exists` if the incarnation has ended. */
export async function putRegistryInstance(
  store: RegistryStore,
  request: PutRequest,
): Promise<{ readonly revision: number; readonly leaseMs: number }> {
  const outcome = await callStore<PutOutcome>((done) => store.put(request, done));
  if (outcome.result === 'listed') return { revision: outcome.revision, leaseMs: outcome.leaseMs };
  if (outcome.result === 'full') {
    const text = fullTexts[outcome.bound];
    throw new HoldfastError('resource_exhausted', text, { retryAfterMs: limits.leaseMs });
  }
  const what = `${request.service}/${request.instance.id}`;
  const { by } = outcome;
  const text =
    by === undefined
      ? `This incarnation of ${what} was removed; a new one may register.`
      : `${what} is registered by a newer process, at ${by.host}:${by.port}. If both are to run, ` +
        'give one of them another HOLDFAST_INSTANCE.';
  throw new HoldfastError('already_exists', text);
}

const fullTexts: Readonly<Record<Extract<PutOutcome, { result: 'full' }>['bound'], string>> = {
  instancesMax: `The registry is full: it lists ${limits.instancesMax} instances.`,
  instanceBytesMax:
    `The instance is described in over ${limits.instanceBytesMax} bytes, which is too much: ` +
    'shorten its metadata.',
  listBytesMax:
    `The registry is full: it lists no more than ${limits.listBytesMax} bytes. ` +
    'Announce fewer instances, or shorter metadata.',
};

export async function removeInstance(
  store: RegistryStore,
  request: RemoveRequest,
): Promise<{ readonly removed: boolean; readonly revision: number }> {
  const { removed, revision } = await callStore<RemoveOutcome>((done) => store.remove(request, done));
  return { removed, revision };
}

/** Lists the instances of one service, or of all. */
export function listInstances(store: RegistryStore, service: string | undefined): Promise<Listing> {
  return callStore<ListOutcome>((done) => store.list(service, done));
}

export function registryStoreUnavailableError(why: string): HoldfastError {
  return new HoldfastError('unavailable', why, { retryAfterMs: limits.backoffMaxMs });
}

async function callStore<Outcome extends PutOutcome | RemoveOutcome | ListOutcome>(
  call: (done: (outcome: Outcome) => void) => void,
): Promise<Exclude<Outcome, Unavailable>> {
  const outcome = await new Promise<Outcome>(call);
  if (outcome.result === 'unavailable') throw registryStoreUnavailableError(outcome.why);
  return outcome as Exclude<Outcome, Unavailable>;
}
