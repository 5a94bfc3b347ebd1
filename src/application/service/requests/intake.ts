import type { IncomingHttpHeaders } from 'node:http';
import {
  addresseeHeader,
  contextFromHeaders,
  isForAnotherService,
  ReplacedAttempts,
  type ResponseHeadersSentFlag,
} from '../../../network/calls/serving/index.ts';
import { isForeignHost } from '../access/lab-host.ts';
import { PauseFaultGate } from '../faults/faults.ts';
import type { ServiceEnvironment } from '../settings/environment.ts';
import { AbandonedHandlerTracker } from './abandoned.ts';
import { AdmissionController } from './admission.ts';
import { type InFlightRequestSlot, type RequestHead, ServedRequest } from './served-request.ts';
import type { ProtocolServerContext } from './serving.ts';

export const tooBusyMessage = 'The service is too busy: try again in a moment.';

const nothingWaits = (): void => {};

/**
 * The entry point of every request, whichever transport carries it. It counts the requests in flight, rejects
 * those over the limit, and creates each admitted request's context from its headers.
 */
export class RequestIntake {
  readonly serving: ProtocolServerContext;
  /** The service's own name and, if it runs as a `command`, the name under which it is registered. */
  readonly names: readonly string[];
  /** The limit on requests in flight, which gRPC calls count towards too. */
  readonly admission: AdmissionController;
  readonly abandoned: AbandonedHandlerTracker;
  readonly replaced = new ReplacedAttempts();
  readonly #pause: PauseFaultGate;
  readonly #isLab: boolean;
  #inFlight = 0;
  #idle: (() => void)[] = [];

  readonly #exemptSlot: InFlightRequestSlot = { isRecorded: false, release: () => this.#left() };
  readonly #admittedSlot: InFlightRequestSlot = {
    isRecorded: true,
    release: () => {
      this.admission.leave();
      this.#left();
    },
  };

  constructor(
    names: readonly string[],
    parts: Omit<ProtocolServerContext, 'intake'>,
    { variables }: ServiceEnvironment,
  ) {
    const { host, limits } = parts;
    this.names = names;
    this.#isLab = Boolean(variables.HOLDFAST_LAB);
    this.serving = { ...parts, intake: this };
    this.admission = new AdmissionController(limits.requestsInFlightMax);
    this.abandoned = new AbandonedHandlerTracker(host.clock, limits.abandonedKeptMs);
    this.#pause = new PauseFaultGate(host.faults);
  }

  /** The number of requests being handled, including those whose caller has disconnected. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Whether an injected fault has paused the service. Only the node:http transport holds requests back during
   * the pause.
   */
  get isPaused(): boolean {
    return this.#pause.isShut;
  }

  /** Admits a request, unless the service is full. Its deadline starts now, and ends with `response`. */
  admit(head: RequestHead, response: ResponseHeadersSentFlag): ServedRequest | undefined {
    return this.admission.tryEnter() ? this.#enter(head, response, this.#admittedSlot) : undefined;
  }

  /**
   * Accepts a request without admission control: a request for the platform's endpoints, or a request that is
   * about to be refused.
   */
  exempt(head: RequestHead, response: ResponseHeadersSentFlag): ServedRequest {
    return this.#enter(head, response, this.#exemptSlot);
  }

  refusesHost(authority: string | undefined): boolean {
    return this.#isLab && isForeignHost(authority);
  }

  /** Whether a request names a refused host, or another service that previously listened here. */
  isMisdirected(headers: IncomingHttpHeaders): boolean {
    const authority = (headers[':authority'] as string | undefined) ?? headers.host;
    if (this.refusesHost(authority)) return true;
    return this.names.every((name) => isForAnotherService(name, headers[addresseeHeader], authority));
  }

  /** Runs `work` now, or when the injected pause ends. Returns a function that drops the waiting work. */
  whenUnpaused(work: () => void): () => void {
    if (this.#pause.isShut) return this.#pause.hold(work);
    work();
    return nothingWaits;
  }

  /** Calls `done` when no request is in flight. */
  whenIdle(done: () => void): void {
    if (this.#inFlight === 0) done();
    else this.#idle.push(done);
  }

  close(): void {
    this.#pause.close();
    this.abandoned.close();
  }

  #enter(head: RequestHead, response: ResponseHeadersSentFlag, slot: InFlightRequestSlot): ServedRequest {
    const { host, requests } = this.serving;
    const context = contextFromHeaders(head.headers, host.clock, host.random, requests?.startTrace);
    context.endsWith(response, this.replaced);

    this.#inFlight += 1;
    return new ServedRequest(this.serving, head, context, slot);
  }

  #left(): void {
    this.#inFlight -= 1;
    if (this.#inFlight > 0 || this.#idle.length === 0) return;
    for (const done of this.#idle.splice(0)) done();
  }
}
