import { request } from 'node:http';
import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import { limits } from '../../limits.ts';

/**
 * Deregisters an instance, so that callers learn of a crash within milliseconds instead of when its lease
 * expires. This is best effort: if the registry does not respond, the lease still expires.
 */
export function deregister(
  registry: string,
  clusterKey: string,
  instance: { readonly service: string; readonly id: string; readonly incarnation: string },
): void {
  const path = `/v1/services/${instance.service}/instances/${instance.id}`;
  const url = new URL(`${path}?incarnation=${encodeURIComponent(instance.incarnation)}`, registry);
  const sent = request(url, {
    method: 'DELETE',
    headers: keyHeaders(clusterKey),
    signal: AbortSignal.timeout(limits.registryNoticeMaxMs),
    agent: false,
  });
  sent.on('error', () => {});
  sent.on('response', (response) => response.resume());
  sent.end();
}
