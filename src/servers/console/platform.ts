import { createInterface } from 'node:readline';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import {
  type ControlActionRequest,
  type ControlActionResponse,
  controlServerPaths,
  type DrillEvent,
  type DrillRequest,
  isConnectionRefused,
  type ProcessList,
  type RunningSystemList,
  requestJson,
  type StopDrillResponse,
  sendControlRequest,
} from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { SupervisorControlAddress } from './settings.ts';

/** The source of the processes that the console shows: `holdfast up`, or a deployment's registry. */
export type ConsoleBackend = Pick<SupervisorBackend, keyof SupervisorBackend>;

/** The client of this console's `holdfast up`. All methods reject with a short message if it has exited. */
export class SupervisorBackend {
  readonly #control: SupervisorControlAddress;

  constructor(control: SupervisorControlAddress) {
    this.#control = control;
  }

  processes(): Promise<Pick<ProcessList, 'processes' | 'events'>> {
    return this.#request(controlServerPaths.processes);
  }

  systems(): Promise<RunningSystemList> {
    return this.#request(controlServerPaths.systems);
  }

  act(body: ControlActionRequest): Promise<ControlActionResponse> {
    return this.#request(controlServerPaths.act, body, limits.actTimeoutMs);
  }

  /** Resolves once the drill has started. */
  startDrill(body: DrillRequest): Promise<object> {
    return this.#request(controlServerPaths.drillStart, body, limits.actTimeoutMs);
  }

  stopDrill(): Promise<StopDrillResponse> {
    return this.#request(controlServerPaths.drillStop, {}, limits.drillStopTimeoutMs);
  }

  /** Yields the events of the current or last drill and all later ones, until the connection ends. */
  async *drillEvents(signal: AbortSignal): AsyncGenerator<DrillEvent> {
    const response = await sendControlRequest(
      { ...this.#control, path: controlServerPaths.drillEvents },
      signal,
    );
    for await (const line of createInterface(response)) if (line !== '') yield JSON.parse(line);
  }

  async #request<Body>(
    path: string,
    body?: unknown,
    waitMs: number = limits.controlTimeoutMs,
  ): Promise<Body> {
    try {
      return await requestJson<Body>({ ...this.#control, path, body, waitMs });
    } catch (error) {
      if (error instanceof HoldfastError) throw error;
      const why = isConnectionRefused(error) ? 'has ended' : `does not respond (${describeError(error)})`;
      throw new HoldfastError('unavailable', `The holdfast up of this console ${why}.`, { cause: error });
    }
  }
}
