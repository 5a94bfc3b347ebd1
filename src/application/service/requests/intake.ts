import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import {
  addresseeHeader,
  type CallContext,
  contextFromHeaders,
  isForAnother,
  ReplacedAttempts,
  runInContext,
} from '../../../network/calls/serving/index.ts';
import { type ErrorResponse, errorHeaders, refusal } from '../errors.ts';
import { PauseGate } from '../faults/faults.ts';
import type { ClientErrors } from '../http/client-errors.ts';
import { hasOneHost, toOriginForm } from '../http/target.ts';
import { isAlwaysAnswered } from '../lifecycle/health.ts';
import { noteServed, Served, servedBy } from '../telemetry/served.ts';
import { AbandonedHandlers } from './abandoned.ts';
import { Admission } from './admission.ts';
import { batched } from './batching.ts';
import type { Serving } from './serving.ts';

type Handler = (request: IncomingMessage, response: ServerResponse) => void;

export interface IntakeOptions extends Pick<Serving, 'host' | 'limits' | 'errorBody' | 'requests'> {
  /** The name of the service, and the one that it is registered by if it runs as a `command`. */
  readonly names: readonly string[];
  readonly clientErrors: ClientErrors;
}

/**
 * The entry point of every request. It counts requests in flight, rejects excess and invalid ones, and runs
 * the rest in the context from their headers. It is on the hot path, so it allocates very little.
 */
export class Intake {
  /** Shared with gRPC. */
  readonly admission: Admission;
  readonly replaced = new ReplacedAttempts();
  readonly #options: IntakeOptions;
  readonly #pause: PauseGate;
  readonly #abandoned: AbandonedHandlers;
  /** The `close` listener of an admitted request; `this` is the response. */
  readonly #onAdmittedClose: (this: ServerResponse) => void;
  /** Fastify's own handler, known once the app is made. */
  #handle: Handler | undefined;
  #inFlight = 0;
  #idle: (() => void)[] = [];

  constructor(options: IntakeOptions) {
    this.#options = options;
    const { host, limits } = options;
    this.admission = new Admission(limits.requestsInFlightMax);
    this.#pause = new PauseGate(host.faults);
    this.#abandoned = new AbandonedHandlers(host.clock, limits.abandonedKeptMs);
    const ended = (): void => this.leave();
    const abandoned = this.#abandoned;
    const count = (response: ServerResponse): void => this.#count(response);
    this.#onAdmittedClose = function (this: ServerResponse) {
      count(this);
      if (this.headersSent || this.writableEnded) ended();
      else abandoned.keep(this, ended);
    };
  }

  /** HTTP requests being handled, also those whose caller has left. */
  get inFlight(): number {
    return this.#inFlight;
  }

  handleWith(handle: Handler): void {
    this.#handle = handle;
  }

  /** Calls `done` when no request is in flight. */
  whenIdle(done: () => void): void {
    if (this.#inFlight === 0) done();
    else this.#idle.push(done);
  }

  close(): void {
    this.#pause.close();
    this.#abandoned.close();
  }

  readonly onRequest = (request: IncomingMessage, response: ServerResponse): void => {
    this.#inFlight += 1;
    this.#options.clientErrors.noteRequest(request.socket);
    const refused = this.#refuse(request);
    const isExempt = refused !== undefined || isAlwaysAnswered(request.url as string);
    if (!isExempt && this.admission.tryEnter()) {
      this.#admitted(request, response);
      return;
    }
    response.on('close', this.#onEnd);
    if (isExempt && refused === undefined) {
      this.#start([response, this.#contextOf(request, response)]);
      return;
    }
    if (refused === undefined) this.#options.requests?.shed();
    this.#respond(response, refused ?? this.#tooBusy());
  };

  /** Whether a request names another service, which had this address before. */
  isMisdirected(headers: IncomingHttpHeaders): boolean {
    const authority = (headers[':authority'] as string | undefined) ?? headers.host;
    return this.#options.names.every((name) => isForAnother(name, headers[addresseeHeader], authority));
  }

  /** Admits a request that comes over a link, unless the service is full or paused. Pair it with `leave`. */
  tryEnter(): boolean {
    if (this.#pause.isShut || !this.admission.tryEnter()) return false;
    this.#inFlight += 1;
    return true;
  }

  /**
   * Runs a gRPC call's `work` now, or when the injected pause ends. Returns a function that drops the waiting
   * work, for when its caller disconnects.
   */
  whenUnpaused(work: () => void): () => void {
    if (this.#pause.isShut) return this.#pause.hold(work);
    work();
    return nothingWaits;
  }

  #admitted(request: IncomingMessage, response: ServerResponse): void {
    // The deadline starts now, even if the request is held back.
    const context = this.#contextOf(request, response);
    if (this.#options.requests !== undefined) {
      this.#options.requests.begins(context);
      noteServed(response, new Served(context, this.#options.host.clock.nowMs()));
    }
    if (!this.#pause.isShut) {
      response.on('close', this.#onAdmittedClose);
      this.#start([response, context]);
      return;
    }
    const drop = this.#pause.hold(() => {
      response.off('close', onLeft);
      response.on('close', this.#onAdmittedClose);
      this.#start([response, context]);
    });
    const onLeft = (): void => {
      drop();
      this.leave();
    };
    response.on('close', onLeft);
  }

  #contextOf({ headers }: IncomingMessage, response: ServerResponse): CallContext {
    const { host, requests } = this.#options;
    const context = contextFromHeaders(headers, host.clock, host.random, requests?.startTrace);
    context.endsWith(response, this.replaced);
    return context;
  }

  readonly #start = batched(([response, context]: [ServerResponse, CallContext]) => {
    runInContext(context, this.#handle as Handler, response.req, response);
  });

  #count(response: ServerResponse): void {
    const served = servedBy(response);
    if (served === undefined) return;
    const { method = '', url = '' } = response.req;
    this.#options.requests?.ended({
      context: served.context,
      method,
      route: served.route,
      target: url,
      status: response.headersSent ? response.statusCode : 0,
      startedAtMs: served.startedAtMs,
      endedAtMs: served.sentAtMs,
    });
  }

  #refuse(request: IncomingMessage): ErrorResponse | undefined {
    const { headers } = request;
    if (headers.host === undefined ? request.httpVersion === '1.1' : !hasOneHost(request)) {
      return refusal(400, 'Send the Host header once, with one host name and an optional port.');
    }
    if (this.isMisdirected(headers)) {
      return refusal(421, `This is ${this.#options.names[0]}, and the request names another service.`);
    }
    if (!toOriginForm(request)) {
      return refusal(400, 'The address is not valid: it begins with / or with http:// and a host.');
    }
    const url = request.url as string;
    if (url.includes('%') && !isValidEncoding(url)) {
      return refusal(
        400,
        'The address is not valid percent-encoding: write % as %25, other bytes as UTF-8.',
      );
    }
    const type = headers['content-type'];
    // An invalid Content-Type must not prevent reading the body; RFC 9110, 8.3 treats it as bytes.
    if (type !== undefined && !mediaType.test(type)) headers['content-type'] = 'application/octet-stream';
    return undefined;
  }

  #tooBusy(): ErrorResponse {
    return { ...refusal(503, tooBusy), retryAfterS: this.#options.limits.retryAfterS };
  }

  #respond(response: ServerResponse, error: ErrorResponse): void {
    this.#options.requests?.refused(response.req.method as string, error.status);
    const body = Buffer.from(JSON.stringify(this.#options.errorBody(error)));
    response.writeHead(error.status, {
      'content-type': 'application/json; charset=utf-8',
      'content-length': body.length,
      ...errorHeaders(error),
    });
    response.end(body);
  }

  leave(): void {
    this.admission.leave();
    this.#onEnd();
  }

  /** Like `leave`, for a request whose caller has left while its handler runs. */
  leaveAfter(handled: Promise<unknown>): void {
    this.#abandoned.watch(handled, () => this.leave());
  }

  readonly #onEnd = (): void => {
    this.#inFlight -= 1;
    if (this.#inFlight > 0 || this.#idle.length === 0) return;
    for (const done of this.#idle.splice(0)) done();
  };
}

const nothingWaits = (): void => {};

export const tooBusy = 'The service is too busy: try again in a moment.';

/** As Fastify reads it: `type/subtype`, then parameters. */
const mediaType = /^[\w!#$%&'*+.^`|~-]+\/[\w!#$%&'*+.^`|~-]+\s*(;|$)/;

function isValidEncoding(url: string): boolean {
  try {
    decodeURIComponent(url);
    return true;
  } catch {
    return false;
  }
}
