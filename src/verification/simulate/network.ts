import { HoldfastError } from '../../foundation/std/index.ts';
import {
  CallResponse,
  type Calls,
  currentContext,
  type RequestOptions,
} from '../../network/calls/index.ts';
import { leave } from './escapes.ts';
import { limits } from './limits.ts';
import type { Process } from './process.ts';
import { only, type SimulatedRequest, type SimulatedResponse } from './router.ts';
import type { World } from './world.ts';

/** An instance that has started. */
export interface Server {
  readonly process: Process;
  serve(request: SimulatedRequest, timeoutMs: number): Promise<SimulatedResponse>;
}

const idempotentMethods = ['GET', 'HEAD', 'PUT', 'DELETE', 'OPTIONS'];

/**
 * Carries requests between processes. Only idempotent requests are retried or duplicated, as in production.
 */
export class Network {
  readonly #world: World;
  readonly #servers: ReadonlyMap<string, Set<Server>>;
  readonly #partitions = new Set<string>();

  constructor(world: World, services: readonly string[]) {
    this.#world = world;
    this.#servers = new Map(services.map((name) => [name, new Set()]));
  }

  listen(service: string, server: Server): void {
    this.#servers.get(service)?.add(server);
    server.process.onCrash.add(() => this.#servers.get(service)?.delete(server));
  }

  callsOf(process: Process, timeoutMs: number): Calls {
    const request: Calls['request'] = (service, options) =>
      this.#call(process, service, options, timeoutMs);
    const members = { request, prepare() {}, async close() {} };
    return only(this.#world, 'calls', members, 'use a typed client or calls.request');
  }

  async #call(
    from: Process,
    service: string,
    options: RequestOptions,
    defaultMs: number,
  ): Promise<CallResponse> {
    const { method = 'GET', path, headers = {}, json, body, signal } = options;
    const { idempotent = idempotentMethods.includes(method) } = options;
    const servers =
      this.#servers.get(service) ??
      leave(this.#world, `called ${service}`, 'add it or a stand-in to the services');
    const text = json === undefined ? body && Buffer.from(body).toString() : JSON.stringify(json);
    const { clock } = from.host;
    const inheritedMs = currentContext()?.deadlineMs;
    const ownMs = options.timeoutMs ?? (inheritedMs === undefined ? defaultMs : Number.POSITIVE_INFINITY);
    const endMs = Math.min(clock.nowMs() + ownMs, inheritedMs ?? Number.POSITIVE_INFINITY);
    await from.point(`before calling ${service}`);
    for (let left = idempotent ? limits.attemptsMax : 1; ; left--) {
      if (signal?.aborted) throw new HoldfastError('cancelled', `The call to ${service} was cancelled.`);
      const ready = [...servers];
      const server = ready.length === 0 ? undefined : ready[this.#world.prng.below(ready.length)];
      const remainingMs = endMs - clock.nowMs();
      const attemptMs = Math.min(remainingMs, options.attemptTimeoutMs ?? remainingMs / Math.min(left, 2));
      const request = { method, path, headers, text };
      const response = await (server
        ? this.#attempt(from, server, request, idempotent, attemptMs)
        : from.wait());
      const isLast = left === 1 || clock.nowMs() >= endMs;
      if (response && (isLast || response.status !== 503)) {
        return new CallResponse(response.status, response.headers, Buffer.from(response.text));
      }
      if (!isLast) continue;
      if (server === undefined)
        throw new HoldfastError('unavailable', `No instance of ${service} is running.`);
      throw new HoldfastError('deadline_exceeded', `${service} did not respond in time.`);
    }
  }

  /** Resolves with undefined after the timeout. */
  #attempt(
    from: Process,
    server: Server,
    request: SimulatedRequest,
    idempotent: boolean,
    timeoutMs: number,
  ): Promise<SimulatedResponse | undefined> {
    const to = server.process;
    const what = summaryOf(request);
    return new Promise((resolve) => {
      const timer = from.host.clock.setTimer(timeoutMs, () => resolve(undefined));
      const send = (isDuplicate: boolean): void =>
        this.#transmit(from, to, `the request ${what}`, async () => {
          const response = await server.serve(request, timeoutMs);
          if (!to.isAlive) return;
          if (!/^POST \/_holdfast\/(events|coordinator)/.test(what)) {
            this.#world.tell(
              to.name,
              `${what} from ${from.name}: ${response.status} ${response.text.slice(0, 100)}`,
            );
          }
          if (isDuplicate) return;
          this.#transmit(to, from, `the response to ${what}`, () => {
            timer.cancel();
            resolve(response);
          });
        });
      send(false);
      if (idempotent && this.#world.strikes('duplicate', from.name, () => `will send ${what} again`)) {
        this.#world.lasting(() => send(true));
      }
    });
  }

  #transmit(from: Process, to: Process, what: string, arrive: () => unknown): void {
    const world = this.#world;
    const link = [from.name, to.name].sort().join(' ');
    if (world.strikes('partition', from.name, () => `is cut off from ${to.name}`)) {
      this.#partitions.add(link);
      world.lasting(() => this.#partitions.delete(link));
    }
    if (this.#partitions.has(link) || world.strikes('loss', from.name, () => `loses ${what}`)) return;
    const deliver = (): unknown => to.host.clock.setTimer(world.latencyMs(), arrive);
    if (world.strikes('delay', from.name, () => `delays ${what}`)) world.lasting(deliver);
    else deliver();
  }
}

function summaryOf({ method, path, text = '' }: SimulatedRequest): string {
  if (!path.startsWith('/_holdfast/participant/'))
    return `${method} ${path} ${text.slice(0, 40)}`.trimEnd();
  const { phase, step, id } = JSON.parse(text) as Record<string, string>;
  return `"${phase} ${step}" of ${id?.slice(0, 6)}`;
}
