import { setTimeout } from 'node:timers/promises';
import { describeError } from '../../foundation/std/index.ts';
import type { Clients, DrillContext } from './drill.ts';
import { limits } from './limits.ts';

export interface HealthProbeTarget {
  readonly service: string;
  /** The gateway's prefix for the service, if it has one. */
  readonly prefix: string | undefined;
  /** Undefined for a program without a health path. */
  readonly health: string | undefined;
}

/**
 * The default clients of `holdfast drill`, for an application that defines none. They request each service's
 * health path through the gateway, which shows whether the services stay reachable, and nothing about their
 * data.
 */
export async function startHealthProbeClients(
  probes: readonly HealthProbeTarget[],
  context: DrillContext,
): Promise<Clients> {
  const { instancesOf, record } = context;
  const [gateway] = instancesOf('gateway');
  const routed = probes.filter(({ prefix }) => prefix !== undefined);
  if (gateway === undefined || routed.length === 0) {
    throw new Error('The default drill needs the gateway and a plain route. Add `drill` to the config.');
  }
  let isStopped = false;
  const clients = routed.map(async (probe) => {
    while (!isStopped) {
      const startMs = performance.now();
      record({ client: probe.service, startMs, error: await failureOf(gateway.address, probe) });
      await setTimeout(limits.probePeriodMs);
    }
  });
  return {
    async stop() {
      isStopped = true;
      await Promise.all(clients);
    },
    async check() {
      const failures = await Promise.all(routed.map((probe) => failureOf(gateway.address, probe)));
      return [{ name: 'reachable', counterExample: failures.filter((each) => each !== undefined) }];
    },
  };
}

async function failureOf(
  gateway: string,
  { prefix = '', health }: HealthProbeTarget,
): Promise<string | undefined> {
  const path = `${prefix.replace(/\/$/, '')}${health ?? '/'}`;
  try {
    const signal = AbortSignal.timeout(limits.probeTimeoutMs);
    const response = await fetch(gateway + path, { redirect: 'manual', signal });
    await response.arrayBuffer();
    return response.status < (health === undefined ? 500 : 400) ? undefined : `${path}: ${response.status}`;
  } catch (error) {
    return `${path}: ${describeError(error)}`;
  }
}
