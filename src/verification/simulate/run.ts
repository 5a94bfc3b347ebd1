import { setImmediate } from 'node:timers/promises';
import { type Api, type Client, createClient } from '../../application/api/index.ts';
import type { Prng } from '../../foundation/std/index.ts';
import type { Calls } from '../../network/calls/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';
import { limits } from './limits.ts';
import { clusterKey, Services, type ServicesOptions } from './services.ts';
import type { FaultKind, World } from './world.ts';

/** The context of the workload and the invariant. */
export interface Simulated {
  /** A typed client. Its calls can fail while faults are injected, and may name a `user`. */
  client<A extends Api>(api: A): Client<A>;
  readonly request: Calls['request'];
  /** A service's database, without faults. */
  database<Tables = AnyTables>(service: string): Database<Tables>;
  /** Seeded random numbers. */
  readonly random: Prng;
  /** Lets virtual time pass. */
  sleep(delayMs: number): Promise<void>;
  /** Moves all wall clocks forward at once, for timers of days. */
  skip(byMs: number): void;
}

export interface RunOptions<Result> extends ServicesOptions {
  /** Uses the services while faults are injected. It fails the run by throwing. */
  workload(simulated: Simulated): Result | Promise<Result>;
  /**
   * Must hold once the faults have ended and the services are idle. It fails by throwing or returning false.
   */
  invariant(simulated: Simulated & { readonly result: Result }): unknown;
  /** The kinds of faults to choose from; all by default. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** How long the invariant may take to become true; 120 s of virtual time by default. */
  readonly settleMs?: number | undefined;
}

/** Plays one seed. Rejects with what went wrong. */
export async function run<Result>(world: World, options: RunOptions<Result>): Promise<void> {
  const services = new Services(world, options);
  const { request } = services.network.callsOf(services.client, limits.clientTimeoutMs);
  const simulated: Simulated = {
    request,
    client: (api) => createClient(api, request, clusterKey),
    database: (name) => services.database(name) as never,
    random: world.simulation.prng,
    sleep: (delayMs) => world.sleep(delayMs),
    skip(byMs) {
      for (const host of world.simulation.hosts) host.jumpClock(byMs);
      world.busy();
    },
  };
  try {
    await world.until(services.start(), 'The start of the services');
    world.faultsUntilMs = world.nowMs + limits.faultsMs;
    const result = await world.until((async () => options.workload(simulated))(), 'The workload');
    const endMs = Math.max(world.nowMs, world.faultsUntilMs) + (options.settleMs ?? limits.settleMs);
    const check = async (): Promise<void> => {
      if ((await options.invariant({ ...simulated, result })) === false) {
        throw new Error('The invariant returned false.');
      }
    };
    await world.until(settle(world, endMs, check), 'The invariant');
  } finally {
    // Node reports unhandled rejections only when the event loop turns, and a run never lets it.
    await setImmediate();
    await services.close();
    world.throwIfFailed();
  }
}

/** Checks when the services are idle, and again at growing intervals, because recovery may still be due. */
async function settle(world: World, endMs: number, check: () => Promise<void>): Promise<void> {
  for (let pauseMs: number = limits.quietMs; ; pauseMs *= 2) {
    for (let leftMs = 1; leftMs > 0; ) {
      await world.sleep(leftMs);
      leftMs = Math.min(world.busyUntilMs + limits.quietMs, endMs) - world.nowMs;
    }
    world.faultsUntilMs = 0;
    try {
      return await check();
    } catch (error) {
      if (world.nowMs >= endMs) throw error;
    }
    await world.sleep(Math.min(pauseMs, endMs - world.nowMs));
  }
}
