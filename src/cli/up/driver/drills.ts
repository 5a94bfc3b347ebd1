import type { ServerResponse } from 'node:http';
import { setTimeout as pass } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ClearFaultsResponse,
  type DrillEvent,
  type DrillRequest,
  experimentDrillName,
  type FaultPlan,
  type StopDrillResponse,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import type { ProcessFleet } from './fleet.ts';
import type { FaultInjector } from './injector.ts';

export interface DrillCoordinatorOptions {
  readonly fleet: ProcessFleet;
  readonly injector: FaultInjector;
  /** Why faults may not be injected here, or undefined if they may. */
  readonly refusal: string | undefined;
  readonly say: (text: string) => void;
  /** `limits.drillSilenceMaxMs` by default. */
  readonly silenceMaxMs?: number | undefined;
}

interface Held {
  readonly request: DrillRequest;
  /** Stays open as long as a client runs the drill. */
  readonly response: ServerResponse;
  /** Resolves when the drill is over, to whether everything has recovered. */
  readonly over: PromiseWithResolvers<boolean>;
  hasVerdict: boolean;
  /** The client has released the drill, and its faults are being removed. */
  isOver: boolean;
  /**
   * The timer that ends the drill if the process running it hangs. A healthy process sends an event twice a
   * second.
   */
  readonly silence: NodeJS.Timeout;
}

/**
 * Allows one drill at a time. The client that runs it keeps a connection open. When that closes, for any
 * reason, every fault that a drill can inject is removed. A drill starts only when all instances are ready,
 * so the state to restore is known.
 */
export class DrillCoordinator {
  readonly #options: DrillCoordinatorOptions;
  readonly #followers = new Set<ServerResponse>();
  #events: string[] = [];
  #held: Held | undefined;

  constructor(options: DrillCoordinatorOptions) {
    this.#options = options;
  }

  /** Why faults may not be injected here, or undefined if they may. */
  get refusal(): string | undefined {
    return this.#options.refusal;
  }

  /** The system of the experiment that holds the drill, if one does. */
  get experiment(): string | undefined {
    return this.#held !== undefined && isExperiment(this.#held.request)
      ? this.#held.request.system
      : undefined;
  }

  /** Throws `failed_precondition` if no drill can start now. */
  check(): void {
    const why = this.refusal ?? this.#obstacle();
    if (why !== undefined) throw new HoldfastError('failed_precondition', why);
  }

  /**
   * Starts a drill, which lasts while `response` stays open. Throws `failed_precondition` if no drill can
   * start now.
   */
  hold(request: DrillRequest, response: ServerResponse): void {
    this.check();
    const { silenceMaxMs = limits.drillSilenceMaxMs } = this.#options;
    const silence = setTimeout(() => response.destroy(), silenceMaxMs).unref();
    const over = Promise.withResolvers<boolean>();
    const held: Held = { request, response, over, silence, hasVerdict: false, isOver: false };
    this.#held = held;
    if (!isExperiment(request)) this.#events = [];
    this.#options.say(`${subjectOf(request)} begins.`);
    response.once('close', () => void this.#ended(held));
    openLines(response);
    response.write('\n');
  }

  /** Forwards a drill's event to the subscribers. */
  forward(event: DrillEvent): void {
    const held = this.requireRunning();
    held.silence.refresh();
    if (event.type === 'verdict') held.hasVerdict = true;
    if (!isExperiment(held.request)) this.#publish(event);
  }

  /** Replays the events of the current or last drill, then streams new ones. */
  follow(response: ServerResponse): void {
    openLines(response);
    for (const line of this.#events) response.write(line);
    this.#followers.add(response);
    response.once('close', () => this.#followers.delete(response));
  }

  async impose(plan: FaultPlan): Promise<void> {
    this.requireRunning();
    const { fleet, injector } = this.#options;
    await injector.impose(plan, fleet.named(Object.keys(plan)));
  }

  async heal(): Promise<ClearFaultsResponse> {
    this.requireRunning();
    return { healed: await this.#heal() };
  }

  /** Stops the drill, if any, and resolves when everything has recovered or the timeout expires. */
  async stop(): Promise<StopDrillResponse> {
    const held = this.#held;
    if (held === undefined) return { stopped: null, healed: true };
    held.response.end();
    return { stopped: held.request, healed: await held.over.promise };
  }

  /**
   * Returns the running drill. Throws `failed_precondition` if it is over, so that a late request cannot
   * inject a fault during recovery.
   */
  requireRunning(): Held {
    if (this.#held !== undefined && !this.#held.isOver) return this.#held;
    throw new HoldfastError('failed_precondition', 'No drill is running: it was stopped.');
  }

  #obstacle(): string | undefined {
    if (this.#held !== undefined) {
      const name = nameOf(this.#held.request);
      return `One drill at a time: ${name} runs. Stop it with: npx holdfast drill stop`;
    }
    const unready = this.#options.fleet.rows().find(({ state }) => state !== 'ready');
    if (unready === undefined) return undefined;
    const { instance, state } = unready;
    return `A drill begins when all are ready, and ${instance} is ${state}. See: npx holdfast ps`;
  }

  async #ended(held: Held): Promise<void> {
    clearTimeout(held.silence);
    held.isOver = true;
    const healed = await this.#heal();
    const isComplete = held.hasVerdict || isExperiment(held.request);
    if (!isComplete) this.#publish({ type: 'abandoned', atMs: Date.now(), healed });
    const how = isComplete ? 'is over' : 'was stopped before there was a verdict';
    const left = healed ? '' : ' Not all are ready again. See: npx holdfast ps';
    this.#options.say(`${subjectOf(held.request)} ${how}.${left}`);
    this.#held = undefined;
    held.over.resolve(healed);
  }

  /**
   * Removes all faults. A paused process is resumed first, because it could not receive the empty fault plan.
   */
  async #heal(): Promise<boolean> {
    const { fleet, injector } = this.#options;
    const revived = fleet.revive();
    const endMs = performance.now() + limits.healMaxMs;
    for (;;) {
      try {
        await injector.impose({}, []);
        return revived;
      } catch {
        if (performance.now() > endMs) return false;
        await pass(limits.portPollMs);
      }
    }
  }

  #publish(event: DrillEvent): void {
    const line = `${JSON.stringify(event)}\n`;
    this.#events.push(line);
    if (this.#events.length > limits.drillEventsMax) this.#events.shift();
    for (const follower of this.#followers) {
      follower.write(line);
      if (follower.writableLength > limits.followerBytesMax) follower.destroy();
    }
  }
}

const nameOf = ({ drill, system }: DrillRequest): string => `${drill} of ${system}`;

/** The drill of an experiment has no verdict, so it leaves the events of the last real drill in place. */
const isExperiment = ({ drill }: DrillRequest): boolean => drill === experimentDrillName;

const subjectOf = (request: DrillRequest): string =>
  isExperiment(request)
    ? `The fault injection of an experiment with ${request.system}`
    : `The drill ${nameOf(request)}`;

/** Streams one JSON object per line until either side closes. */
function openLines(response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'application/x-ndjson', connection: 'close' });
  response.flushHeaders();
}
