import type { Instance } from '../../../network/calls/index.ts';
import {
  type ListOutcome,
  type PutOutcome,
  type RegistryStore,
  limits as registryLimits,
} from '../../../network/registry/index.ts';
import type { StoredInstanceRegistration } from './enrolments.ts';
import { healthProbePath } from './probe.ts';

/** The metadata key of a probed instance. Its value says where the instance is probed. */
const probedKey = 'probed';

/** Lists a probed instance, or renews its lease. */
export function registerProbedInstance(
  store: RegistryStore,
  { service, id, host, port }: StoredInstanceRegistration,
  incarnation: string,
): Promise<PutOutcome> {
  const metadata = { [probedKey]: healthProbePath };
  const instance = { id, incarnation, host, port, state: 'ready', weight: 1, metadata } as const;
  return new Promise((done) =>
    store.put({ service, instance, leaseMs: registryLimits.probeLeaseMs }, done),
  );
}

/** The result of a lookup while the registry's store is temporarily unreadable. */
export const registryStoreUnreadable = Symbol('unknown');

/** Returns the registered instance with this id, whichever registry registered it. */
export async function findRegisteredInstance(
  store: RegistryStore,
  { service, id }: StoredInstanceRegistration,
): Promise<Instance | undefined | typeof registryStoreUnreadable> {
  const outcome = await new Promise<ListOutcome>((done) => store.list(service, done));
  if (outcome.result === 'unavailable') return registryStoreUnreadable;
  return outcome.instances.find(({ instance }) => instance.id === id)?.instance;
}

/** Whether the instance is listed because some registry probes it. */
export function isHealthProbedInstance(
  instance: Instance,
  { host, port }: StoredInstanceRegistration,
): boolean {
  return (
    instance.metadata?.[probedKey] === healthProbePath && instance.host === host && instance.port === port
  );
}

/** Returns a clause that says why the instance is not listed. */
export function describeRegistrationRefusal(
  outcome: Extract<PutOutcome, { result: 'full' | 'fenced' }>,
): string {
  if (outcome.result === 'full') return 'the registry is full';
  if (outcome.by === undefined) return 'it was removed';
  return `a process at ${outcome.by.host}:${outcome.by.port} is registered with this id`;
}
