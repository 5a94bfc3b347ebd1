import { HoldfastError } from '../../foundation/std/index.ts';
import { ask, type ProcessRow } from '../../operations/control/index.ts';
import type { Audit } from './audit.ts';
import { readOnlyText } from './deployed.ts';
import { limits } from './limits.ts';

export interface OperatingParts {
  /** Lists the services that have a metric with this name prefix. */
  servicesWith(metric: string): Iterable<string>;
  processesOf(service: string): readonly ProcessRow[];
  readonly clusterKey: string | undefined;
  readonly audit: Audit;
  readonly isReadOnly?: boolean;
}

/** Reaches the state that all instances of a service share, through any one that is ready. */
export function senderOf({ processesOf, clusterKey: key = '', isReadOnly }: OperatingParts) {
  return async <Response>(service: string, path: string, body?: unknown): Promise<Response> => {
    if (body !== undefined && isReadOnly) throw new HoldfastError('permission_denied', readOnlyText);
    const { host, port } = processesOf(service).find(({ state }) => state === 'ready') ?? {};
    if (port === undefined) throw new HoldfastError('unavailable', `No instance of ${service} is ready.`);
    return ask({ host, port, key, path, body, waitMs: limits.lookTimeoutMs });
  };
}
