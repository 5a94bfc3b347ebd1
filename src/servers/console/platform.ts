import { createInterface } from 'node:readline';
import { describeError, HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import {
  type ActRequest,
  type ActResponse,
  ask,
  type DrillEvent,
  type DrillRequest,
  isRefused,
  type ProcessList,
  paths,
  type StopResponse,
  type SystemList,
} from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import type { Control } from './settings.ts';

/** What runs the processes that the console shows. */
export type Platform = Pick<UpPlatform, keyof UpPlatform>;

// An import would also load Node's own WebSocket and fetch client.
const { request } = process.getBuiltinModule('node:http');

/** The client of this console's `holdfast up`. All methods reject with a short message if it has exited. */
export class UpPlatform {
  readonly #control: Control;

  constructor(control: Control) {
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

  /**
   * Subscribes to the events of the current or last drill and all later ones, and reports a lost connection.
   * Returns a function that unsubscribes without such a report.
   */
  followDrills(onEvent: (event: DrillEvent) => void, ended: () => void): () => void {
    const { port, key } = this.#control;
    const sent = request({
      host: '127.0.0.1',
      port,
      path: paths.drillEvents,
      headers: { [keyHeader]: key },
      agent: false,
    });
    sent.on('error', () => {});
    sent.on('close', ended);
    sent.on('response', (response) => {
      const lines = createInterface({ input: response });
      lines.on('line', (line) => {
        if (line !== '') onEvent(JSON.parse(line) as DrillEvent);
      });
      // An error also closes the connection, which `ended` reports.
      response.on('error', () => {});
      lines.on('error', () => {});
    });
    sent.end();
    return () => {
      sent.off('close', ended);
      sent.destroy();
    };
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
