import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ProcessStatusRow } from '../../../operations/control/index.ts';
import { engineLimits } from '../../../operations/engines/index.ts';
import type { ProcessSpec } from '../../../operations/topology/index.ts';
import { limits } from '../../limits.ts';
import { suggestName } from '../../terminal/text.ts';
import { processProblemText } from '../core/describe.ts';
import type { SupervisedProcessStatus } from '../core/supervisor.ts';
import { SupervisedProcess, type SupervisedProcessDependencies } from './member.ts';

/**
 * The shutdown order. The gateway stops first, so that no new request comes in. The registry stops after the
 * services that deregister from it, and the collector after those that send telemetry. The console stops
 * last, to show the whole shutdown.
 */
export const stopOrder = ['gateway', 'service', 'engine', 'registry', 'collector', 'console'] as const;

/** All processes of one `up`, in config order. */
export class ProcessFleet {
  readonly members: readonly SupervisedProcess[];
  #ending = false;

  constructor(specs: readonly ProcessSpec[], surroundings: SupervisedProcessDependencies) {
    this.members = specs.map((spec) => new SupervisedProcess(spec, surroundings));
  }

  get registry(): SupervisedProcess | undefined {
    return this.#of('registry')[0];
  }

  rows(): ProcessStatusRow[] {
    return this.members.map(({ spec, view, reason }) => ({
      role: spec.role,
      service: spec.service,
      instance: spec.instance,
      pid: view.pid ?? null,
      port: spec.port,
      zone: spec.zone ?? null,
      weight: spec.weight ?? null,
      state: view.state,
      restarts: view.restarts,
      since: new Date(performance.timeOrigin + view.sinceMs).toISOString(),
      problem: processProblemText(view, reason) ?? null,
      ...((spec.program?.command !== undefined || spec.role === 'engine') && { external: true }),
    }));
  }

  /** Resolves service and instance names to distinct processes. Throws `not_found` for an unknown name. */
  named(names: readonly string[]): SupervisedProcess[] {
    const found = names.flatMap((name) => {
      const meant = this.members.filter(({ spec }) => spec.instance === name || spec.service === name);
      if (meant.length > 0) return meant;
      const known = this.members.flatMap(({ spec }) => [spec.service, spec.instance]);
      const text = `There is no service or instance ${name}.${suggestName(name, known)}`;
      throw new HoldfastError('not_found', text);
    });
    return [...new Set(found)];
  }

  /**
   * Starts the database servers (PostgreSQL and Redis), then the registry and the gateway, then all services
   * at once. The collector and the console start once they no longer slow the other processes. Resolves when
   * all processes are ready, or at the timeout.
   */
  async start(): Promise<void> {
    const engines = this.#of('engine');
    for (const member of engines) member.send('start');
    if (engines.length > 0) await settled(engines, engineLimits.startWaitMaxMs);
    const startedMs = performance.now();
    // The gateway takes longest to load, so it uses the cores that the registry leaves idle.
    this.#startAll('registry', 'gateway');
    await settled(this.#of('registry'), limits.registryWaitMaxMs);
    this.#startAll('service');
    await settled(this.#of('service', 'gateway'), limits.watchersDelayMaxMs);
    this.#startAll('collector', 'console');
    await this.settled(limits.readyWaitMaxMs - (performance.now() - startedMs));
  }

  /** Resolves when all processes are ready, or at the timeout. */
  async settled(waitMs: number): Promise<void> {
    const endMs = performance.now() + waitMs;
    // Readiness must last for a moment, because a process may report ready and crash right afterwards.
    while (!this.#ending && (await settled(this.members, endMs - performance.now()))) {
      const newestMs = Math.max(...this.members.map(({ view }) => view.sinceMs));
      const holdMs = Math.min(newestMs + limits.readyHoldMs, endMs) - performance.now();
      if (holdMs <= 0) return;
      await setTimeout(holdMs);
    }
  }

  /**
   * Resumes or starts every paused or stopped process. Resolves to whether all became ready in time. Manually
   * ejected instances stay ejected.
   */
  async revive(): Promise<boolean> {
    if (this.#ending) return false;
    for (const member of this.members) {
      member.send('resume');
      member.send('start');
    }
    const known = this.members.map((member) =>
      member.until((view) => view.known || view.state === 'ejected', limits.healMaxMs),
    );
    return (await Promise.all(known)).every(Boolean);
  }

  async drain(): Promise<void> {
    this.#ending = true;
    for (const member of this.members) member.retire();
    for (const role of stopOrder) {
      const group = this.#of(role);
      for (const member of group) member.send('stop');
      await stopped(group, (member) => member.untilDrained(isStopped));
    }
  }

  #startAll(...roles: ProcessSpec['role'][]): void {
    if (!this.#ending) for (const member of this.#of(...roles)) member.send('start');
  }

  #of(...roles: ProcessSpec['role'][]): SupervisedProcess[] {
    return this.members.filter(({ spec }) => roles.includes(spec.role));
  }

  /** Kills all processes immediately. Resolves to their number, even if one does not exit. */
  async end(): Promise<number> {
    this.#ending = true;
    const alive = this.members.filter(({ view }) => view.pid !== undefined);
    for (const member of this.members) member.send('end');
    await stopped(alive, (member) => member.until(isStopped, limits.killWaitMaxMs));
    return alive.length;
  }
}

/** Waits until each process is ready, or an operator has stopped or paused it. */
async function settled(members: readonly SupervisedProcess[], waitMs: number): Promise<boolean> {
  const isCalm = ({ state }: SupervisedProcessStatus): boolean =>
    ['ready', 'paused', 'stopped'].includes(state);
  const calm = await Promise.all(members.map((member) => member.until(isCalm, Math.max(0, waitMs))));
  return calm.every(Boolean);
}

const isStopped = ({ state }: SupervisedProcessStatus): boolean => state === 'stopped';

/** Waits until each process has stopped, and all of its output has arrived. */
async function stopped(
  members: readonly SupervisedProcess[],
  waitForStop: (member: SupervisedProcess) => Promise<unknown>,
): Promise<void> {
  await Promise.all(members.map(waitForStop));
  await Promise.all(members.map(({ quiet }) => quiet));
}
