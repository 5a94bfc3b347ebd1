import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  isListedProcessRunning,
  type ProcessStatusRow,
  requestJson,
} from '../../operations/control/index.ts';
import { servicesReportingMetric, silentServicesOf } from './core/services.ts';
import { consoleReadOnlyMessage } from './deployed.ts';
import { limits } from './limits.ts';
import type { InstancePoller } from './poller.ts';

export interface InstanceClientOptions {
  readonly poller: InstancePoller;
  readonly clusterKey: string | undefined;
  readonly isReadOnly: boolean;
}

/** The response of each instance, or an error message if there is none. */
export type InstanceResponses<Body> = Readonly<Record<string, Body | string>>;

/** Sends requests to the instances of a service on demand. */
export class InstanceClient {
  readonly options: InstanceClientOptions;

  constructor(options: InstanceClientOptions) {
    this.options = options;
  }

  /** Throws `not_found` when there is no such service. */
  instancesOf(service: string): readonly ProcessStatusRow[] {
    const rows = this.options.poller.processesOf(service);
    if (rows.length === 0) throw new HoldfastError('not_found', `There is no service ${service}.`);
    return rows;
  }

  request<Body>({ host, port }: ProcessStatusRow, path: string, body?: unknown): Promise<Body> {
    const { clusterKey: key = '' } = this.options;
    return requestJson({ host, port, key, path, body, waitMs: limits.instanceTimeoutMs });
  }

  /** Queries all instances of a service. */
  async each<Body>(service: string, path: string): Promise<InstanceResponses<Body>> {
    const responses = this.instancesOf(service).map(async (row) => {
      if (!isListedProcessRunning(row)) return [row.instance, `It is ${row.state}.`];
      const onFailure = (error: unknown): string => `It reports nothing: ${describeError(error)}`;
      return [row.instance, await this.request(row, path).catch(onFailure)];
    });
    return Object.fromEntries(await Promise.all(responses));
  }

  /**
   * Queries the instances of a service and returns the first available response, or undefined if there is
   * none.
   */
  async first<Body>(service: string, path: string): Promise<Body | undefined> {
    const responses = Object.values(await this.each<Body>(service, path));
    return responses.find((each): each is Body => typeof each !== 'string');
  }

  /** Sends a request to any one ready instance, for state that all instances of the service share. */
  async any<Body>(service: string, path: string, body?: unknown): Promise<Body> {
    const { poller, isReadOnly } = this.options;
    if (body !== undefined && isReadOnly)
      throw new HoldfastError('permission_denied', consoleReadOnlyMessage);
    return this.request(firstReadyInstance(poller.processesOf(service), service), path, body);
  }

  /**
   * Collects an item or a list from each service that reports a metric with this name prefix, or might. For a
   * service that does not respond, the reason is added to `problems` under its name.
   */
  async gather<Item>(
    metric: string,
    path: string,
    problems: Record<string, string>,
  ): Promise<(Item & { service: string })[]> {
    const rows = Object.values(this.options.poller.tables.instances);
    const services = [...servicesReportingMetric(rows, metric), ...silentServicesOf(rows)];
    const lists = services.map(async (service) => {
      try {
        const body = await this.any<Item | Item[]>(service, path);
        return (Array.isArray(body) ? body : [body]).map((item) => ({ service, ...item }));
      } catch (error) {
        const hasNoSuchRoute = error instanceof HoldfastError && error.code === 'not_found';
        if (!hasNoSuchRoute) problems[service] = describeError(error);
        return [];
      }
    });
    return (await Promise.all(lists)).flat();
  }
}

/** Returns the first ready instance of a service, or throws `unavailable`. */
export function firstReadyInstance(
  instances: readonly ProcessStatusRow[],
  service: string,
): ProcessStatusRow {
  const row = instances.find(({ state }) => state === 'ready');
  if (row === undefined) throw new HoldfastError('unavailable', `No instance of ${service} is ready.`);
  return row;
}
