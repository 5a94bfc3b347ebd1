import { createInterface } from 'node:readline';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  type ActRequest,
  type ActResponse,
  ask,
  type DrillEvent,
  type DrillRequest,
  isRefused,
  openResponse,
  type ProcessList,
  paths,
  type StopResponse,
  type SystemList,
} from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { ControlAddress } from './settings.ts';

/** The source of the processes that the console shows: `holdfast up`, or a deployment's registry. */
export type Platform = Pick<UpPlatform, keyof UpPlatform>;

/** The client of this console's `holdfast up`. All methods reject with a short message if it has exited. */
export class UpPlatform {
  readonly #control: ControlAddress;

  constructor(control: ControlAddress) {
    this.#control = control;
  }

  processes(): Promise<Pick<ProcessList, 'processes' | 'events'>> {
    return this.#request(paths.processes);
  }

  systems(): Promise<SystemList> {
    return this.#request(paths.systems);
  }

  act(body: ActRequest): Promise<ActResponse> {
    return this.#request(paths.act, body, limits.actTimeoutMs);
  }

  /** Resolves once the drill has started. */
  startDrill(body: DrillRequest): Promise<object> {
    return this.#request(paths.drillStart, body, limits.actTimeoutMs);
  }

  stopDrill(): Promise<StopResponse> {
    return this.#request(paths.drillStop, {}, limits.drillStopTimeoutMs);
  }

  /** Yields the events of the current or last drill and all later ones, until the connection ends. */
  async *drillEvents(signal: AbortSignal): AsyncGenerator<DrillEvent> {
    const response = await openResponse({ ...this.#control, path: paths.drillEvents }, signal);
    for await (const line of createInterface(response)) if (line !== '') yield JSON.parse(line);
  }

  async #request<Body>(
    path: string,
    body?: unknown,
    waitMs: number = limits.controlTimeoutMs,
  ): Promise<Body> {
    try {
      return await ask<Body>({ ...this.#control, path, body, waitMs });
    } catch (error) {
      if (error instanceof HoldfastError) throw error;
      const why = isRefused(error) ? 'has ended' : `does not respond (${describeError(error)})`;
      throw new HoldfastError('unavailable', `The holdfast up of this console ${why}.`, { cause: error });
    }
  }
}
