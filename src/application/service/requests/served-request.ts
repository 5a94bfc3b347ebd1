import type { Timer } from '../../../foundation/host/index.ts';
import { AssertionFailure, HoldfastError } from '../../../foundation/std/index.ts';
import {
  type CallContext,
  recordRequestArrival,
  recordResponse,
  runInContext,
} from '../../../network/calls/serving/index.ts';
import {
  defaultErrorBody,
  type ErrorResponse,
  errorHeaders,
  hiddenStatusAdviceOf,
  toErrorResponse,
  wantsEnvelope,
} from '../errors.ts';
import type { Endpoint, EndpointRequest, EndpointResponse } from './endpoints.ts';
import type { ProtocolServerContext } from './serving.ts';

/** What a transport knows of a request when it arrives. */
export interface RequestHead {
  readonly method: string;
  readonly target: string;
  /** Only the headers that carry the deadline, the attempt number and the trace context are read. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The template of its path, `/orders/:id`, if the transport has routed it already. */
  readonly route?: string | undefined;
}

export interface RequestFailureDetails {
  /** The endpoint's name in the log. The default is the route. */
  readonly endpoint?: string | undefined;
  /** Whether the error only follows from the caller's disconnecting, and so is not logged. */
  readonly isDueToDisconnect?: boolean | undefined;
}

/** Releases a request's share of the limit on requests in flight. */
export interface InFlightRequestSlot {
  /** False for the platform's own endpoints, which have no metrics and no span. */
  readonly isRecorded: boolean;
  release(): void;
}

/**
 * One request from its admission to its end, whichever transport carries it. It owns the request's context,
 * the handling of its errors, and its metrics and span. Invariant: its transport calls `end` or `abandon`
 * exactly once.
 */
export class ServedRequest {
  readonly context: CallContext;
  /** The route template of the request's path; undefined until a route has matched. */
  route: string | undefined;
  /** When the response was sent or an event stream began, if that was before the request ended. */
  sentAtMs: number | undefined;
  readonly #serving: ProtocolServerContext;
  readonly #head: RequestHead;
  readonly #slot: InFlightRequestSlot;
  readonly #startedAtMs: number;
  /** The request's id in the message record, if that was on when the request arrived. */
  readonly #messageId: string | undefined;
  #hasEnded = false;
  #bug: { readonly error: AssertionFailure; readonly timer: Timer } | undefined;

  constructor(
    serving: ProtocolServerContext,
    head: RequestHead,
    context: CallContext,
    slot: InFlightRequestSlot,
  ) {
    this.context = context;
    this.route = head.route;
    this.#serving = serving;
    this.#head = head;
    this.#slot = slot;
    this.#startedAtMs = serving.host.clock.nowMs();

    const { messages } = serving.host;
    this.#messageId = messages?.isOn ? recordRequestArrival(messages, head.headers.traceparent) : undefined;
    if (slot.isRecorded) serving.requests?.begins(context);
  }

  /**
   * Runs an endpoint, and passes its response, or an error response if it fails, to `send`. It never rejects.
   */
  serve(
    endpoint: Endpoint,
    request: EndpointRequest,
    send: (response: EndpointResponse) => void,
  ): Promise<void> {
    return runInContext(this.context, async () => {
      try {
        send(await endpoint.handle(request));
      } catch (error) {
        const isDueToDisconnect = this.#hasEnded && error instanceof HoldfastError;
        const failure = this.failed(error, toErrorResponse(error, this.#serving.log), {
          isDueToDisconnect,
        });
        send(errorResponseFor(request, failure, this.#serving));
      }
    });
  }

  /** Records what a handler threw, and returns `response`. A failed assertion then ends the process. */
  failed(error: unknown, response: ErrorResponse, details: RequestFailureDetails = {}): ErrorResponse {
    const { host, limits, log } = this.#serving;
    this.context.thrown = error;

    if (error instanceof AssertionFailure) {
      // The timer ends the process after a failed assertion even if the caller never reads its response.
      const timer = host.clock.setTimer(limits.bugAnswerMs, () => this.#reportBug());
      this.#bug = { error, timer };
    } else if (response.status >= 500 && details.isDueToDisconnect !== true) {
      const endpoint = details.endpoint ?? this.route;
      log.error({ endpoint, status: 'error', ...hiddenStatusAdviceOf(error), error });
    }
    return response;
  }

  /** Ends the request. `status` is 0 if the caller received no response. */
  end(status: number): void {
    this.#record(status);
    this.#slot.release();
  }

  /**
   * Ends a request whose caller has disconnected. Its handler keeps running, so it counts as in flight until
   * `handled` settles or the returned function is called.
   */
  abandon(handled: Promise<unknown> | undefined): () => void {
    this.#record(0);
    return this.#serving.intake.abandoned.watch(handled, () => this.#slot.release());
  }

  #record(status: number): void {
    const { host, requests } = this.#serving;
    this.#hasEnded = true;
    if (this.#messageId !== undefined && host.messages !== undefined && status > 0) {
      recordResponse(host.messages, this.#messageId, String(status), this.route);
    }

    // The timer lets the response be sent before the error ends the process.
    if (this.#bug !== undefined) host.clock.setTimer(0, () => this.#reportBug());
    if (!this.#slot.isRecorded) return;

    requests?.ended({
      context: this.context,
      method: this.#head.method,
      route: this.route,
      target: this.#head.target,
      status,
      startedAtMs: this.#startedAtMs,
      endedAtMs: this.sentAtMs,
    });
  }

  #reportBug(): void {
    const bug = this.#bug;
    if (bug === undefined) return;

    this.#bug = undefined;
    bug.timer.cancel();
    this.#serving.onBug(bug.error);
  }
}

/** Formats an error: in the default format for a typed client, and otherwise in the service's own. */
export function errorResponseFor(
  { headers }: Pick<EndpointRequest, 'headers'>,
  failure: ErrorResponse,
  { errorBody }: Pick<ProtocolServerContext, 'errorBody'>,
): EndpointResponse & { readonly headers: Record<string, string> } {
  const format = wantsEnvelope(headers) ? defaultErrorBody : errorBody;
  return { status: failure.status, headers: errorHeaders(failure), body: format(failure) };
}
