import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ControlActionResponse,
  controlServerPaths,
  type DrillEvent,
  type FaultPlan,
  type ProcessAction,
  requestJson,
  sendControlRequest,
} from '../../../operations/control/index.ts';
import { limits as consoleLimits } from '../limits.ts';
import type { SupervisorControlAddress } from '../settings.ts';
import { limits } from './limits.ts';

/**
 * The drill that an experiment holds from its first fault on. `holdfast up` heals everything when the drill's
 * connection closes, so no fault outlives the page or the console. Only one drill can run, so an experiment
 * first ends that of the previous one, whose page may still be open in another tab.
 */
export class HeldDrill {
  static #latest: HeldDrill | undefined;

  readonly #control: SupervisorControlAddress;
  readonly #system: string;
  readonly #pageGone: AbortSignal;
  #isHeld = false;
  #faults: FaultPlan = {};
  #healed: Promise<unknown> | undefined;

  constructor(control: SupervisorControlAddress, system: string, pageGone: AbortSignal) {
    this.#control = control;
    this.#system = system;
    this.#pageGone = pageGone;
    pageGone.addEventListener('abort', () => this.#release());
  }

  get faults(): FaultPlan {
    return this.#faults;
  }

  async act(action: ProcessAction, name: string): Promise<void> {
    // Starting a process is no fault, and must also work for one that was stopped from a terminal.
    const isFault = action !== 'start';
    if (isFault) await this.#hold();

    const path = isFault ? controlServerPaths.drillAct : controlServerPaths.act;
    const { results } = await this.#post<ControlActionResponse>(path, { action, names: [name] });
    if (isFault && !this.#isHeld) {
      throw new HoldfastError('failed_precondition', 'The faults were healed meanwhile. Press it again.');
    }

    // Killing a service succeeds even if some of its instances are down already.
    if (action === 'kill' && results.some(({ ok }) => ok)) return;

    const failed = results.find(({ ok }) => !ok);
    if (failed !== undefined) throw new HoldfastError('failed_precondition', failed.text);
  }

  async impose(faults: FaultPlan): Promise<void> {
    if (!this.#isHeld && Object.keys(faults).length === 0) return;

    await this.#hold();
    await this.#post(controlServerPaths.drillFaults, faults);
    this.#faults = faults;
  }

  async #hold(): Promise<void> {
    const endMs = performance.now() + limits.drillWaitMaxMs;
    while (!this.#isHeld) {
      try {
        await this.#begin();
      } catch (error) {
        if (!(error instanceof HoldfastError) || performance.now() > endMs) throw error;
        await setTimeout(limits.pollMs, undefined, { signal: this.#pageGone });
      }
    }
  }

  /** Resolves when what this drill broke has recovered. If it has not, the next drill's refusal says so. */
  async #release(): Promise<void> {
    if (this.#isHeld) {
      const stop = { ...this.#control, path: controlServerPaths.drillStop, body: {} };
      this.#healed ??= requestJson({ ...stop, waitMs: consoleLimits.drillStopTimeoutMs }).catch(() => {});
    }
    await this.#healed;
  }

  async #begin(): Promise<void> {
    this.#pageGone.throwIfAborted();
    if (HeldDrill.#latest !== undefined) await HeldDrill.#latest.#release();

    const drill = { drill: 'experiment', system: this.#system };
    const request = { ...this.#control, path: controlServerPaths.drill, body: drill };
    const connection = await sendControlRequest(request, this.#pageGone);
    this.#isHeld = true;
    this.#healed = undefined;
    HeldDrill.#latest = this;

    const beat = (): Promise<void> => this.#report({ type: 'phase', phase: 'breaking', atMs: Date.now() });
    const heartbeat = setInterval(beat, limits.heartbeatMs);
    connection.once('close', () => {
      clearInterval(heartbeat);
      this.#isHeld = false;
      this.#faults = {};
    });
    connection.resume();

    await this.#report({ type: 'begun', ...drill, atMs: Date.now() });
  }

  /** A failure means that the drill is over, which its connection reports. */
  async #report(event: DrillEvent): Promise<void> {
    await this.#post(controlServerPaths.drillEvents, event).catch(() => {});
  }

  #post<Body>(path: string, body: unknown): Promise<Body> {
    return requestJson({ ...this.#control, path, body, waitMs: consoleLimits.actTimeoutMs });
  }
}
