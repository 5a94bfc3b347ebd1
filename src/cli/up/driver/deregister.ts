import { ignore } from '../../../foundation/std/index.ts';
import { requestJson } from '../../../operations/control/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';

/**
 * Lets callers learn of a crash within milliseconds instead of when the lease expires. This is best effort:
 * if the registry does not respond, the lease still expires.
 */
export function deregister(
  { role, service, instance }: ProcessSpec,
  incarnation: string,
  registry: ProcessSpec | undefined,
  key: string,
): void {
  if (registry === undefined || role === 'registry') return;

  const query = `incarnation=${encodeURIComponent(incarnation)}`;
  const path = `/v1/services/${service}/instances/${instance}?${query}`;
  const waitMs = limits.registryNoticeMaxMs;
  requestJson({ port: registry.port, key, path, method: 'DELETE', waitMs }).catch(ignore);
}
