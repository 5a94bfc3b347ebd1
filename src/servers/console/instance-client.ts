import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { ask, isRunning, type ProcessRow } from '../../operations/control/index.ts';
import { limits } from './limits.ts';

export interface InstanceClientOptions {
  readonly processesOf: (service: string) => readonly ProcessRow[];
  readonly clusterKey: string | undefined;
}

/** The response of each instance, or an error message if there is none. */
export type InstanceResponses<Body> = Readonly<Record<string, Body | string>>;

/** Queries all instances of a service on demand. */
export class InstanceClient {
  readonly #options: InstanceClientOptions;

  constructor(options: InstanceClientOptions) {
    this.#options = options;
  }

  /** Throws `not_found` when there is no such service. */
  async each<Body>(service: string, path: string): Promise<InstanceResponses<Body>> {
    const { processesOf, clusterKey: key = '' } = this.#options;
    const rows = processesOf(service);
    if (rows.length === 0) throw new HoldfastError('not_found', `There is no service ${service}.`);
    const responses = rows.map(async (row) => {
      const { instance, host, port, state } = row;
      if (!isRunning(row)) return [instance, `It is ${state}.`] as const;
      const response = ask<Body>({ host, port, key, path, waitMs: limits.lookTimeoutMs });
      return [
        instance,
        await response.catch((error) => `It reports nothing: ${describeError(error)}`),
      ] as const;
    });
    return Object.fromEntries(await Promise.all(responses));
  }
}
