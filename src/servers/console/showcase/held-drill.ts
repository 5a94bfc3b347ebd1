import { setTimeout } from 'node:timers/promises';
import type { Fault } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ControlActionResponse,
  controlServerPaths,
  type DrillEvent,
  experimentDrillName,
  type FaultPlan,
  type ProcessAction,
  requestJson,
  sendControlRequest,
} from '../../../operations/control/index.ts';
import { limits as consoleLimits } from '../limits.ts';
import type { ConsoleBackend } from '../platform.ts';
import type { SupervisorControlAddress } from '../settings.ts';
import { limits } from './limits.ts';
import { describeFault } from './process-faults.ts';

/** The drill could not begin, so the action has broken nothing. */
export class DrillRefusedError extends HoldfastError {}

/** One open experiment. */
export interface DrillParticipant {
  readonly system: string;
}

/**
 * The drill that the console holds for all its experiments while anything is broken. `holdfast up` heals
 * everything when the drill's connection closes, so no fault outlives the console.
 *
 * Invariant: the console ends the drill only when no experiment imposes a fault and all processes are ready,
 * so that ending it undoes nothing.
 */
export class HeldDrill {
  readonly #control: SupervisorControlAddress;
  readonly #platform: ConsoleBackend;
  readonly #annotate: (event: DrillEvent) => void;
  /** The faults in force, each as a phrase: `kvs-3 is cut off from kvs-1`. */
  #phrases = new Set<string>();
  readonly #plans = new Map<DrillParticipant, FaultPlan>();
  #isHeld = false;
  /** The number of running actions, each of which may be about to break something. */
  #actionCount = 0;
  /** Beginning and ending the drill take turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(
    control: SupervisorControlAddress,
    platform: ConsoleBackend,
    annotate: (event: DrillEvent) => void,
  ) {
    this.#control = control;
    this.#platform = platform;
    this.#annotate = annotate;
  }

  planOf(participant: DrillParticipant): FaultPlan {
    return this.#plans.get(participant) ?? {};
  }

  /** Runs an action, and afterwards ends the drill if nothing is broken. */
  async during<Result>(action: () => Promise<Result>): Promise<Result> {
    this.#actionCount += 1;
    try {
      return await action();
    } finally {
      this.#actionCount -= 1;
      await this.#releaseIfNothingIsBroken();
    }
  }

  async act(
    { system }: DrillParticipant,
    action: ProcessAction,
    name: string,
  ): Promise<ControlActionResponse> {
    const request = { action, names: [name] };
    // A remedy must also work for a process that was stopped or paused from a terminal.
    if (action === 'start' || action === 'resume') return this.#post(controlServerPaths.act, request);

    await this.#hold(system);
    const response = await this.#post<ControlActionResponse>(controlServerPaths.drillAct, request);
    if (this.#isHeld) return response;
    throw new HoldfastError('failed_precondition', 'The faults were healed meanwhile. Press it again.');
  }

  /** Replaces the faults of one experiment, and keeps those of the others. */
  async impose(participant: DrillParticipant, plan: FaultPlan): Promise<void> {
    const hasFaults = Object.values(plan).some((faults) => faults.length > 0);
    if (hasFaults) {
      await this.#hold(participant.system);
      this.#plans.set(participant, plan);
    } else if (!this.#plans.delete(participant)) return;

    const merged: Record<string, Fault[]> = {};
    for (const [instance, faults] of [...this.#plans.values()].flatMap(Object.entries<readonly Fault[]>)) {
      merged[instance] = [...(merged[instance] ?? []), ...faults];
    }
    await this.#post(controlServerPaths.drillFaults, merged);

    const { processes } = await this.#platform.processes();
    const phrases = Object.entries(merged).flatMap(([instance, faults]) =>
      faults.map((fault) => `${instance} ${describeFault(fault, processes)}`),
    );
    this.#noteFaults(new Set(phrases));
  }

  /** Puts the faults that have begun or ended among the events of the console's Overview. */
  #noteFaults(phrases: Set<string>): void {
    const atMs = Date.now();
    const begun = [...phrases.difference(this.#phrases)].join('; ');
    const ended = [...this.#phrases.difference(phrases)].join('; ');
    this.#phrases = phrases;

    if (begun !== '') this.#annotate({ type: 'broken', atMs, text: `${begun}, by an experiment` });
    if (ended !== '') this.#annotate({ type: 'healed', atMs, text: `Healed: ${ended}` });
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#turn.then(work);
    this.#turn = done.catch(() => {});
    return done;
  }

  #hold(system: string): Promise<void> {
    return this.#inTurn(async () => {
      const endMs = performance.now() + limits.drillWaitMaxMs;
      while (!this.#isHeld) {
        try {
          await this.#begin(system);
        } catch (error) {
          if (!(error instanceof HoldfastError)) throw error;
          if (performance.now() > endMs) throw new DrillRefusedError(error.code, error.message);
          await setTimeout(limits.pollMs);
        }
      }
    });
  }

  /** A failure is ignored, because the next heartbeat tries again. */
  async #releaseIfNothingIsBroken(): Promise<void> {
    const isUnused = (): boolean => this.#isHeld && this.#actionCount === 0 && this.#plans.size === 0;
    await this.#inTurn(async () => {
      if (!isUnused()) return;

      const { processes } = await this.#platform.processes();
      if (!isUnused() || processes.some(({ state }) => state !== 'ready')) return;
      await this.#platform.stopDrill();
      this.#isHeld = false;
    }).catch(() => {});
  }

  async #begin(system: string): Promise<void> {
    const drill = { drill: experimentDrillName, system };
    const connection = await sendControlRequest({
      ...this.#control,
      path: controlServerPaths.drill,
      body: drill,
    });
    this.#isHeld = true;

    const heartbeat = setInterval(async () => {
      await this.#report({ type: 'phase', phase: 'breaking', atMs: Date.now() });
      await this.#releaseIfNothingIsBroken();
    }, limits.heartbeatMs);
    connection.once('close', () => {
      clearInterval(heartbeat);
      this.#isHeld = false;
      this.#plans.clear();
      this.#noteFaults(new Set());
    });
    connection.resume();
  }

  /** A failure means that the drill is over, which its connection reports. */
  async #report(event: DrillEvent): Promise<void> {
    await this.#post(controlServerPaths.drillEvents, event).catch(() => {});
  }

  #post<Body>(path: string, body: unknown): Promise<Body> {
    return requestJson({ ...this.#control, path, body, waitMs: consoleLimits.actTimeoutMs });
  }
}
