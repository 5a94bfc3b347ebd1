import { mkdirSync, rmSync } from 'node:fs';
import { HoldfastError } from '../../foundation/std/index.ts';
import { leave, type Universe, type VirtualProcess } from '../virtual-node/index.ts';
import { connectClient } from './client.ts';
import { Databases } from './databases.ts';
import { Directory } from './directory.ts';
import { ExternalServer } from './externals.ts';
import { limits } from './limits.ts';
import { Outcomes } from './outcomes.ts';
import type { Served, Servers } from './programs/servers.ts';
import { type Plan, startPrograms } from './programs.ts';
import type { Scenario, Simulated } from './scenario.ts';
import type { World } from './world.ts';

const runs = new WeakMap<Universe, Run>();

export const runOf = (process: VirtualProcess): Run | undefined => runs.get(process.universe);

/** The system and its client in one world. */
export class Run {
  readonly world: World;
  readonly outcomes = new Outcomes();
  readonly databases: Databases;
  readonly client: VirtualProcess;
  readonly #plan: Plan;
  readonly #servers: Servers;
  readonly #externals = new Map<string, ExternalServer>();

  constructor(world: World, plan: Plan, servers: Servers) {
    this.world = world;
    this.#plan = plan;
    this.#servers = servers;
    this.databases = new Databases(world);
    this.client = world.universe.spawn({ name: 'client', env: { ...process.env } });
    runs.set(world.universe, this);
  }

  /** Rejects with what went wrong. */
  async play<Result>(scenario: Scenario<Result>): Promise<void> {
    const { world, client } = this;
    try {
      mkdirSync(this.#plan.dataFolder, { recursive: true });
      const served = await this.#servers.serve(world);
      for (const [origin, handle] of Object.entries(scenario.externals ?? {})) {
        this.#externals.set(new URL(origin).origin, new ExternalServer(world, origin, handle));
      }
      const simulated = await world.complete(
        client,
        'The start of the services',
        () => this.#start(served),
        limits.startMsMax,
      );
      world.story.splice(0, Number.POSITIVE_INFINITY, ...world.story.filter(({ type }) => type === 'note'));
      world.faultsUntilMs = world.nowMs + limits.faultsMs;
      const result = await world.complete(client, 'The workload', () => scenario.workload(simulated));
      this.outcomes.isRecording = false;
      const endMs = Math.max(world.nowMs, world.faultsUntilMs) + (scenario.settleMs ?? limits.settleMs);
      const check = async (): Promise<void> => {
        if ((await scenario.invariant({ ...simulated, result })) === false)
          throw new Error('The invariant returned false.');
      };
      await world.complete(client, 'The invariant', () => this.#settle(endMs, check));
    } finally {
      await this.#close();
    }
  }

  async #start(served: Served): Promise<Simulated> {
    const { world, client, outcomes } = this;
    const { programs } = this.#plan;
    const directory = new Directory(
      world,
      programs.map(({ service }) => service),
    );
    await startPrograms(world, programs, directory);
    await this.databases.openDirectly(served.databases);
    const address = (name: string): string => {
      const found = programs.find(({ service, instance }) => service === name || instance === name);
      const servicePort = found?.service === name ? found.standalone?.servicePort : undefined;
      return found
        ? `http://127.0.0.1:${servicePort ?? found.port}`
        : leave(client, `called ${name}`, 'add it or a stand-in to the services');
    };
    const hasRegistry = programs.some(({ service }) => service === 'registry');
    const calls = connectClient(hasRegistry ? [address('registry')] : directory, this.#plan, outcomes);
    // The gateway and the callers learn of the last instance.
    await client.sleep(50);
    return {
      address,
      request: calls.request,
      client: calls.client,
      database: (name) => this.databases.get(name) as never,
      received: (origin) => this.#external(origin).received,
      mails: () => served.mails,
      random: client.random('workload'),
      sleep: (delayMs) => client.sleep(delayMs),
      skip(byMs) {
        world.universe.epochMs += byMs;
        world.busy();
      },
    };
  }

  get clusterKey(): string {
    return this.#plan.clusterKey;
  }

  /** Resolves when nothing has been written and no fault has lasted for `quietMs`, or at `endMs`. */
  async untilQuiet(quietMs: number, endMs: number): Promise<void> {
    for (
      let leftMs = 1;
      leftMs > 0.001;
      leftMs = Math.min(this.world.busyUntilMs + quietMs, endMs) - this.world.nowMs
    ) {
      await this.client.sleep(leftMs);
    }
  }

  #external(origin: string): ExternalServer {
    const server = this.#externals.get(URL.parse(origin)?.origin ?? '');
    if (server === undefined)
      throw new HoldfastError('invalid_argument', `externals has no stand-in for ${origin}.`);
    return server;
  }

  /** Checks when the services are idle, and again at growing intervals, because recovery may still be due. */
  async #settle(endMs: number, check: () => Promise<void>): Promise<void> {
    const { world, client } = this;
    for (let pauseMs: number = limits.quietMs; ; pauseMs *= 2) {
      await this.untilQuiet(limits.quietMs, endMs);
      world.faultsUntilMs = 0;
      try {
        return await check();
      } catch (error) {
        if (world.nowMs >= endMs - 1) throw error;
      }
      await client.sleep(Math.min(pauseMs, endMs - world.nowMs));
    }
  }

  async #close(): Promise<void> {
    await this.world.universe.close();
    await this.databases.close();
    await this.#servers.release();
    rmSync(this.#plan.dataFolder, { recursive: true, force: true });
    this.world.scheduler.throwIfFailed();
  }
}
