import { authorityOf, HoldfastError } from '../../../foundation/std/index.ts';
import type { RequestOutcome } from '../../link/index.ts';
import type { CallContext } from '../context.ts';
import type { Sending } from '../core/attempt.ts';
import { Exchange, type Target } from '../driver/exchange.ts';
import { responseTooLargeError } from '../http/content-coding.ts';
import type { BufferedHttpAttempt, HttpExchange } from '../http/exchange.ts';
import { CallResponse } from '../http/response.ts';
import { attemptOutcomeOfResponse, overrideResponse } from '../http/verdict.ts';
import { limits } from '../limits.ts';
import { formatTraceparent } from '../trace.ts';
import type { CallLinkConnection, LinkConnections } from './connections.ts';
import {
  decodeLinkResponse,
  linkIdempotencyKeyPattern,
  linkMessageKinds,
  linkRequestBytesMax,
  linkResponseTooLargeStatus,
} from './wire.ts';

/** What a typed client adds to a request, so that it can travel over a link. */
export interface LinkRequestOptions {
  /** The method and the path template: `POST /orders/:id`. */
  readonly route: string;
  /** The user on whose behalf the call is made, encoded as in its header. */
  readonly user?: string | undefined;
  readonly idempotencyKey?: string | undefined;
  /** Whether the handler must notice when the call is given up, as it does over HTTP. */
  readonly cancelsOnAbort?: boolean | undefined;
}

/** A call that may use a link. Each attempt uses the instance's link if that is up, and HTTP otherwise. */
export class LinkExchange extends Exchange<LinkAttempt> {
  readonly connections: LinkConnections;
  readonly http: HttpExchange;
  readonly terms: LinkRequestOptions;

  constructor(connections: LinkConnections, http: HttpExchange, terms: LinkRequestOptions) {
    super();
    this.connections = connections;
    this.http = http;
    this.terms = terms;
  }

  override get operation(): string {
    return this.http.operation;
  }

  override get path(): string {
    return this.http.path;
  }

  override send(target: Target): LinkAttempt {
    return new LinkAttempt(this, target);
  }

  override deliver({ response, overHttp, target }: LinkAttempt): void {
    if (overHttp === undefined) {
      this.http.resolve(response as CallResponse);
      return;
    }
    this.connections.noteResponse(target.instance, overHttp.status, overHttp.headers);
    this.http.deliver(overHttp);
  }

  override fail(error: HoldfastError): void {
    this.http.fail(error);
  }
}

class LinkAttempt implements Sending {
  response: CallResponse | undefined;
  overHttp: BufferedHttpAttempt | undefined;
  readonly target: Target;
  readonly #exchange: LinkExchange;
  /** Set while the request is in flight on a link. */
  #connection: CallLinkConnection | undefined;
  #requestId: number | undefined;
  #isAborted = false;

  constructor(exchange: LinkExchange, target: Target) {
    this.#exchange = exchange;
    this.target = target;
    const { connections, http, terms } = exchange;
    const body = (http.request.body ?? '') as string;
    const isSmall = body.length + http.path.length + (terms.user?.length ?? 0) <= linkRequestBytesMax;
    // A call whose idempotency key is not a valid header value goes over HTTP, which reports the error.
    const key = terms.idempotencyKey;
    const isKeyValid = key === undefined || linkIdempotencyKeyPattern.test(key);
    const usesLink = isSmall && isKeyValid;
    const connection = usesLink ? connections.acquire(target.instance) : undefined;
    if (connection === undefined) {
      this.overHttp = http.send(target);
      return;
    }
    const { trace, inheritedAttempt } = exchange.context as CallContext;
    const timeoutMs = Math.max(1, Math.floor(target.remainingMs));
    const attempt = target.attempt + inheritedAttempt - 1;
    const text =
      `${terms.route}\n${http.path}\n${timeoutMs}\n${attempt > 1 ? attempt : ''}\n` +
      `${formatTraceparent(trace, target.spanId)}\n${trace.state ?? ''}\n${terms.user ?? ''}\n${body}` +
      (key === undefined ? '' : `\n${key}`);
    this.#connection = connection;
    // The link request has no timeout, because the call has its own deadline. The link's pending-request
    // entry is freed by the response, or when the link goes down.
    this.#requestId = connection.link.request(
      linkMessageKinds.call,
      Buffer.from(text),
      Number.POSITIVE_INFINITY,
      (outcome) => {
        this.#connection = undefined;
        connections.release(connection);
        if (!this.#isAborted) this.#settle(outcome);
      },
    );
  }

  abort(): void {
    this.#isAborted = true;
    this.overHttp?.abort();
    if (this.#exchange.terms.cancelsOnAbort && this.#requestId !== undefined)
      this.#connection?.link.cancel?.(this.#requestId);
  }

  #settle(outcome: RequestOutcome): void {
    const target = this.target;
    if (outcome.kind === 'answered') {
      const { status, headers, body } = decodeLinkResponse(outcome.payload);
      if (status === linkResponseTooLargeStatus) {
        const error = responseTooLargeError(`The response of ${target.instance.id}`, limits.answerBytesMax);
        target.settled({ type: 'failed', error });
        return;
      }
      this.response = new CallResponse(status, headers, body);
      target.settled(overrideResponse(target, status, true) ?? attemptOutcomeOfResponse(status, headers));
    } else if (outcome.kind === 'down' && outcome.mayHaveBeenDelivered) {
      const text = `The link to ${target.instance.id} at ${authorityOf(target.instance)} gave no response.`;
      target.settled({ type: 'failed', error: new HoldfastError('unavailable', text) });
    } else {
      // The refused request was not executed, so the same attempt can be sent over HTTP.
      this.overHttp = this.#exchange.http.send(target);
    }
  }
}
