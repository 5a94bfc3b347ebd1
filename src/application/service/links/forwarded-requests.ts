import { AssertionFailure, HoldfastError, ignore } from '../../../foundation/std/index.ts';
import {
  type CallContext,
  contextFromHeaders,
  runInContext,
} from '../../../network/calls/serving/index.ts';
import type { LinkStream, StreamHandlers } from '../../../network/link/index.ts';
import { defaultErrorBody, errorHeaders, toErrorResponse, wantsEnvelope } from '../errors.ts';
import { dateLine, type RawRequest, rawRequestParser, responseStart } from '../http/raw-http.ts';
import { EndpointRouter, type Routed } from '../requests/endpoint-router.ts';
import type { Endpoint, EndpointRequest, EndpointResponse } from '../requests/endpoints.ts';
import type { Serving } from '../requests/serving.ts';
import type { LinkDelivery } from './link-delivery.ts';

interface LinkServing extends Serving {
  readonly delivery: LinkDelivery;
}

/** The size of one write to a stream. */
const pieceBytes = 256 * 1024;

/** Ends a stream without a response, which tells the gateway to send its request over HTTP. */
export function refuseForwarded(stream: LinkStream): StreamHandlers {
  stream.end();
  return { data: ignore, closed: ignore };
}

/** Serves the HTTP requests that a gateway forwards over a link, each on a stream of its own. */
export class ForwardedRequests {
  readonly #serving: LinkServing;
  readonly #router: EndpointRouter;
  readonly #parse: ReturnType<typeof rawRequestParser>;

  constructor(endpoints: readonly Endpoint[], serving: LinkServing) {
    this.#serving = serving;
    this.#router = new EndpointRouter(endpoints);
    this.#parse = rawRequestParser(serving.limits);
  }

  accept(bytes: Buffer, stream: LinkStream, socket: EndpointRequest['socket']): StreamHandlers {
    const { intake, limits } = this.#serving;
    const raw = this.#parse(bytes);
    if (raw === undefined || raw.target.length > limits.pathPartCharsMax) return refuseForwarded(stream);
    const routed = this.#router.route(raw, socket);
    if (routed === undefined || !intake.tryEnter()) return refuseForwarded(stream);
    return new AdmittedRequest(this.#serving, raw, routed, stream);
  }
}

/** An admitted request. It is in flight until its handler has ended and its stream has closed. */
class AdmittedRequest implements StreamHandlers {
  readonly #serving: LinkServing;
  readonly #raw: RawRequest;
  readonly #route: string;
  readonly #stream: LinkStream;
  readonly #context: CallContext;
  readonly #startedAtMs: number;
  readonly #handled: Promise<void>;
  #status = 0;
  #isAbandoned = false;
  #unsent: Buffer | undefined;

  constructor(serving: LinkServing, raw: RawRequest, routed: Routed, stream: LinkStream) {
    const { host, requests } = serving;
    this.#serving = serving;
    this.#raw = raw;
    this.#route = routed.endpoint.path;
    this.#stream = stream;
    this.#startedAtMs = host.clock.nowMs();
    this.#context = contextFromHeaders(raw.headers, host.clock, host.random, requests?.startTrace);
    this.#context.endsWith(this, serving.intake.replaced);
    requests?.begins(this.#context);
    this.#handled = runInContext(this.#context, () => this.#handle(routed));
  }

  get headersSent(): boolean {
    return this.#status !== 0;
  }

  data(): void {
    this.#stream.reset('The request was complete.');
  }

  writable(): void {
    for (let bytes = this.#unsent; bytes !== undefined; bytes = this.#unsent) {
      if (!this.#stream.write(bytes.subarray(0, pieceBytes))) return;
      this.#unsent = bytes.length > pieceBytes ? bytes.subarray(pieceBytes) : undefined;
    }
    this.#stream.end();
  }

  closed(): void {
    const { intake, requests, delivery } = this.#serving;
    const { method, target } = this.#raw;
    const [context, route, status] = [this.#context, this.#route, this.#status];
    requests?.ended({ context, method, route, target, status, startedAtMs: this.#startedAtMs });
    if (this.headersSent) {
      delivery.responded(this.#stream.link);
      intake.leave();
      return;
    }
    this.#isAbandoned = true;
    intake.leaveAfter(this.#handled);
  }

  async #handle({ endpoint, request }: Routed): Promise<void> {
    try {
      this.#respond(await endpoint.handle(request));
    } catch (error) {
      const { host, log, errorBody, onBug } = this.#serving;
      const failure = toErrorResponse(error);
      this.#context.thrown = error;
      const format = wantsEnvelope(request.headers) ? defaultErrorBody : errorBody;
      this.#respond({ status: failure.status, headers: errorHeaders(failure), body: format(failure) });
      const isExpected = failure.status < 500 || (this.#isAbandoned && error instanceof HoldfastError);
      // The timer lets the response leave first.
      if (error instanceof AssertionFailure) host.clock.setTimer(0, () => onBug(error));
      else if (!isExpected) log.error({ endpoint: endpoint.path, status: 'error', error });
    }
  }

  #respond(response: EndpointResponse): void {
    this.#unsent = Buffer.from(responseStart(response.status, this.#raw) + textOf(response));
    this.#status = response.status;
    this.writable();
  }
}

/** Returns the headers and the body, as the app would send them. */
function textOf({ status, headers, body }: EndpointResponse): string {
  let lines = headers?.date === undefined ? dateLine() : '';
  for (const [name, values] of Object.entries(headers ?? {})) {
    for (const value of [values].flat()) lines += `${name}: ${value}\r\n`;
  }
  if (status === 204) return `${lines}\r\n`;
  const text = JSON.stringify(body) ?? '';
  lines += `content-type: ${body === undefined ? 'text/plain' : 'application/json'}; charset=utf-8\r\n`;
  return `${lines}content-length: ${Buffer.byteLength(text)}\r\n\r\n${status === 304 ? '' : text}`;
}
