import { createHmac } from 'node:crypto';
import { describeError, HoldfastError, must, readAddress } from '../../foundation/std/index.ts';
import { clusterTls, operatorIdentity, serviceNameInCertificate } from '../../foundation/tls/index.ts';
import type { Instance } from '../../network/calls/index.ts';
import { incarnationStartTimeOf } from '../../network/registry/incarnation/index.ts';
import { requestJson } from './ask.ts';
import { forwardPortsToHostedServices } from './attached.ts';
import type { ProcessStatusRow } from './wire.ts';

/** How a deployment without `holdfast up` is reached. */
export interface ClusterAddresses {
  /** Base addresses. The first registry that responds is used. */
  readonly registries: readonly string[];
  /** The base URL of a `holdfast serve`, which takes the place of the registries. */
  readonly served?: string | undefined;
  readonly collector: string | undefined;
  readonly key: string;
}

/** The transaction coordinator is a thread of the gateway, but registers under its own name. */
const coordinator = 'gateway-coordinator';
const waitMs = 3_000;

/** Lists the processes of a deployment from its registry. Rejects with `unavailable` if none responds. */
export async function registeredProcesses(place: ClusterAddresses): Promise<ProcessStatusRow[]> {
  const { registries, served, collector, key } = place;
  if (served !== undefined) {
    const rows = await forwardPortsToHostedServices(served, key);
    return collector === undefined ? rows : [...rows, await collectorRow(collector, key)];
  }

  const failures: string[] = [];
  for (const registry of registries) {
    try {
      const { services } = await requestJson<{ services: Record<string, Instance[]> }>({
        ...addressIn(registry),
        ...{ key, waitMs, path: '/v1/services' },
      });
      const rows = Object.entries(services).flatMap(([service, instances]) =>
        service === coordinator ? [] : instances.map((instance) => rowOf(service, instance)),
      );
      return [
        serverRow('registry', registry),
        ...rows.sort((a, b) => a.instance.localeCompare(b.instance, 'en', { numeric: true })),
        ...(collector === undefined ? [] : [await collectorRow(collector, key)]),
      ];
    } catch (error) {
      failures.push(`${registry} (${describeError(error)})`);
    }
  }
  throw new HoldfastError('unavailable', `No registry responds: ${failures.join(', ')}.`);
}

/**
 * Derives the console's token, which is the same at every start and reveals nothing about the key. Every
 * service has the cluster key, so a process that has the operator's certificate derives the token from that
 * certificate's key instead.
 */
export function consoleTokenOf(clusterKey: string): string {
  const own = clusterTls()?.files.current;
  const secret =
    own && serviceNameInCertificate(own.certificate) === operatorIdentity ? own.pem.key : clusterKey;
  return createHmac('sha256', secret).update('console').digest('base64url').slice(0, 32);
}

function rowOf(service: string, instance: Instance): ProcessStatusRow {
  const { id, incarnation, host, port, state, weight, zone, metadata } = instance;
  const startMs = incarnationStartTimeOf(incarnation);
  return {
    ...{ role: service === 'gateway' ? service : 'service', service, instance: id, pid: null },
    ...{ host, port, incarnation, state, zone: zone ?? null, weight: weight === 1 ? null : weight },
    ...{ restarts: 0, since: startMs === undefined ? '' : new Date(startMs).toISOString(), problem: null },
    ...((metadata?.external ?? metadata?.probed) !== undefined && { external: true }),
  };
}

/** Builds the row of the registry or the collector, which do not register themselves. */
function serverRow(role: 'registry' | 'collector', url: string): ProcessStatusRow {
  const instance = { id: role, incarnation: '', ...addressIn(url), state: 'ready', weight: 1 } as const;
  return { ...rowOf(role, instance), role };
}

async function collectorRow(url: string, key: string): Promise<ProcessStatusRow> {
  const row = serverRow('collector', url);
  return requestJson({ ...addressIn(url), key, waitMs, path: '/ready' }).then(
    () => row,
    (error: unknown) => ({ ...row, state: 'stopped', problem: describeError(error) }),
  );
}

function addressIn(url: string): { readonly host: string; readonly port: number } {
  const { hostname, port } = new URL(url);
  return must(readAddress(`${hostname}:${port || 80}`), 'the address in a URL');
}
