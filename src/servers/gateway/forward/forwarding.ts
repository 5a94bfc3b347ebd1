import { writeBatched } from '../../../application/service/index.ts';
import type { HoldfastError } from '../../../foundation/std/index.ts';
import {
  addresseeHeader,
  type Call,
  type Calls,
  Exchange,
  formatTraceparent,
  type Instance,
  type Target,
  type TraceContext,
  type Upstream,
} from '../../../network/calls/index.ts';
import { type ProxyRedirectRewrite, rewriteHeaderUrls } from '../core/public-addresses.ts';
import { limits } from '../limits.ts';
import { bodyNotReplayableError, ForwardedAttempt, type ForwardedAttemptOwner } from './attempt.ts';
import type { ClientConnection, ClientConnectionListener } from './client.ts';
import type { InstanceConnection, UpstreamResponseSource } from './connection.ts';
import { responseHeadersDroppedWhenReframed } from './headers.ts';
import type { ConnectionPool } from './pool.ts';
import { UpgradeTunnel } from './tunnel.ts';

/** The request as it is sent to any instance. */
export interface ForwardedRequest extends ProxyRedirectRewrite {
  readonly method: string;
  /** The forwarded header lines, with their line ends. */
  readonly lines: string;
  /** The length of the body in bytes, or `chunkedBodyLengthSentinel`. */
  readonly bodyLength: number;
  /** The protocol of its Upgrade header. */
  readonly upgrade: string | undefined;
  /** The request is safe to send twice. */
  readonly isIdempotent: boolean;
  readonly trace: TraceContext;
  /** Header lines that the gateway adds to the response, with their line ends. */
  readonly responseLines: string;
  /** Whether `responseLines` contain CORS headers that allow the client's origin. */
  readonly hasCors: boolean;
}

/**
 * Matches the CORS headers that must not be duplicated, because a browser rejects a response that has one of
 * them twice.
 */
const corsGrants = /^access-control-allow-(?:origin|credentials):.*\r\n/gim;

/** Receives the lifecycle events of a forwarded request. */
export interface ForwardingObserver {
  /** Called when the request is sent to this instance. */
  attemptBegins(instance: Instance): void;
  /** An attempt got no successful response. It is reported for the log. */
  attemptFailed(attempt: ForwardedAttempt, why: string): void;
  /** The response is an event stream and has begun. It lasts as long as the client listens. */
  eventsBegin(): void;
  /** No attempt got a response, so the gateway must send its own. */
  failed(forwarding: RequestForwarder, error: HoldfastError): void;
  /** Called exactly once when forwarding ends, whatever the outcome. A tunnel continues afterwards. */
  ended(forwarding: RequestForwarder): void;
}

const upgradeDescription = {
  label: 'connect',
  text: 'passes a lasting connection, such as a WebSocket, to {to}',
};

/**
 * Forwards one request, from its head to the last byte of its response. Bytes are streamed with backpressure.
 * Invariant: the client gets one response, either complete or cut off where it broke.
 */
export class RequestForwarder
  extends Exchange<ForwardedAttempt>
  implements ForwardedAttemptOwner, ClientConnectionListener
{
  readonly pool: ConnectionPool;
  readonly calls: Calls;
  readonly client: ClientConnection;
  readonly request: ForwardedRequest;
  readonly isRepeatable: boolean;
  readonly #observer: ForwardingObserver;
  /** The client has disconnected. */
  isGone = false;
  /** The HTTP status sent to the client, or 0 if none was sent. */
  status = 0;
  /** The instance of the latest attempt. */
  instance: Instance | undefined;
  #upstream: Upstream | undefined;
  #call: Call<Exchange> | undefined;
  /** The buffered request body: parts that are not yet sent, or that a retry may need. */
  #body: Buffer[] = [];
  #bodyBytes = 0;
  #hasLostBody = false;
  /** The connection to which the request body is being sent. */
  #sending: InstanceConnection | undefined;
  #target: Target | undefined;
  /** The connection that the response comes from. */
  #responding: UpstreamResponseSource | undefined;
  #held: ForwardedAttempt | undefined;
  /** A part of the response has been sent to the client. */
  hasBegun = false;
  isEventStream = false;
  #isOver = false;

  constructor(
    client: ClientConnection,
    request: ForwardedRequest,
    { pool, calls }: Pick<RequestForwarder, 'pool' | 'calls'>,
    observer: ForwardingObserver,
  ) {
    super();
    this.client = client;
    this.request = request;
    if (request.upgrade !== undefined) this.description = upgradeDescription;
    this.pool = pool;
    this.calls = calls;
    this.#observer = observer;
    const { bodyLength, isIdempotent } = request;
    this.isRepeatable = isIdempotent && bodyLength >= 0 && bodyLength <= limits.repeatedBodyBytesMax;
  }

  override get operation(): string {
    return this.request.method;
  }

  override get path(): string {
    return this.request.path;
  }

  start(upstream: Upstream, options: Parameters<Upstream['start']>[1]): void {
    this.#upstream = upstream;
    const call = upstream.start(this, options);
    this.#call = call;
    if (this.isGone) upstream.cancel(call);
  }

  // Callbacks from the state machine that runs the call's attempts and retries.

  override send(target: Target): ForwardedAttempt {
    if (this.#hasLostBody) throw bodyNotReplayableError();
    this.instance = target.instance;
    this.#observer.attemptBegins(target.instance);
    const attempt = new ForwardedAttempt(this, target);
    attempt.begin();
    return attempt;
  }

  override deliver(attempt: ForwardedAttempt): void {
    if (this.#held === attempt) {
      this.#held = undefined;
      attempt.release();
    }
  }

  override fail(error: HoldfastError): void {
    this.#dropHeld();
    if (this.#isOver) return;
    if (this.hasBegun) {
      this.cutOff();
      return;
    }
    this.#finish();
    this.#observer.failed(this, error);
  }

  // Events from the client.

  /** Forwards a part of the request body. Returns false for backpressure. */
  takeBody(bytes: Buffer): boolean {
    const sending = this.#sending;
    this.#body.push(bytes);
    this.#bodyBytes += bytes.length;
    if (sending === undefined) return false;
    this.#releaseLargeBody();
    const isTaken = sending.socket.write(bytes);
    sending.hasWholeRequest = this.client.hasWholeRequest;
    // The attempt's timeout runs while the instance applies backpressure, and once it has the whole request.
    if (!isTaken || this.client.hasWholeRequest) this.#target?.keptWaiting(false);
    return isTaken;
  }

  /** The client can take more of the response. */
  clientDrained(): void {
    this.#responding?.socket.resume();
  }

  clientGone(): void {
    this.isGone = true;
    this.#dropHeld();
    // Destroy the upstream response directly. Cancelling the call would not close an error response that is
    // still streaming, because that call has already ended.
    this.#responding?.destroy();
    this.#finish();
    if (this.#call !== undefined) this.#upstream?.cancel(this.#call);
  }

  // Events from the instance.

  /**
   * Whether the request can be sent over a multiplexed link, which requires that it is small and has been
   * fully received.
   */
  get fitsLink(): boolean {
    const { bodyLength, upgrade } = this.request;
    const isSmall = bodyLength >= 0 && bodyLength <= limits.repeatedBodyBytesMax;
    return isSmall && upgrade === undefined && this.client.hasWholeRequest;
  }

  wholeRequest(authority: string, target: Target): Buffer {
    const head = Buffer.from(this.#requestHead(authority, target, target.attempt), 'latin1');
    return this.#body.length === 0 ? head : Buffer.concat([head, ...this.#body]);
  }

  #requestHead(authority: string, target: Target, number: number): string {
    const { method, path, lines, trace } = this.request;
    const { hasWholeRequest } = this.client;
    // The timeout header is sent only if the whole request has arrived, because upload time does not count
    // towards the timeout.
    const timeoutMs = Math.max(1, Math.floor(target.remainingMs));
    const timeout = hasWholeRequest ? `x-holdfast-timeout-ms: ${timeoutMs}\r\n` : '';
    const attempt = number > 1 ? `x-holdfast-attempt: ${number}\r\n` : '';
    const start = `${method} ${path} HTTP/1.1\r\nhost: ${authority}\r\n`;
    const traceparent = `traceparent: ${formatTraceparent(trace, target.spanId)}\r\n`;
    const addressee = target.addressee === undefined ? '' : `${addresseeHeader}: ${target.addressee}\r\n`;
    return `${start}${lines}${addressee}${traceparent}${timeout}${attempt}\r\n`;
  }

  writeRequest(connection: InstanceConnection, target: Target, number: number): void {
    const { hasWholeRequest } = this.client;
    const text = this.#requestHead(connection.authority, target, number);
    this.#sending = connection;
    this.#target = target;
    connection.hasWholeRequest = hasWholeRequest;
    if (!hasWholeRequest) target.keptWaiting(true);
    const { socket } = connection;
    if (this.#body.length === 0) {
      writeBatched(socket, text, 'latin1');
    } else {
      socket.cork();
      socket.write(text, 'latin1');
      for (const bytes of this.#body) socket.write(bytes);
      socket.uncork();
      this.#releaseLargeBody();
    }
    this.client.wantsBody();
  }

  instanceDrained(): void {
    if (!this.client.hasWholeRequest) this.#target?.keptWaiting(true);
    this.client.wantsBody();
  }

  headOf({ reader, authority }: UpstreamResponseSource): string {
    const { request } = this;
    this.status = reader.status;
    return this.client.writer.headOf(reader, request.responseLines, (lines) =>
      rewriteHeaderUrls(request.hasCors ? lines.replace(corsGrants, '') : lines, request, authority),
    );
  }

  eventsBegin(): void {
    this.isEventStream = true;
    this.#observer.eventsBegin();
  }

  /** Forwards the response head. Returns false for backpressure. */
  passHead(connection: UpstreamResponseSource, bytes: Buffer, from: number, to: number): boolean {
    this.#dropHeld();
    this.hasBegun = true;
    this.#responding = connection;
    return this.client.writer.begin(this.headOf(connection), bytes, from, to);
  }

  passSwitch({ reader, socket, authority }: InstanceConnection, bytes: Buffer, ended: () => void): void {
    const { head } = reader;
    this.hasBegun = true;
    this.status = reader.status;
    this.#finish();
    const protocol = this.request.upgrade ?? '';
    const line = head.text.slice(0, head.lineLength + 2);
    const upgrade = `connection: upgrade\r\nupgrade: ${protocol}\r\n`;
    const lines = rewriteHeaderUrls(
      head.linesWithout(responseHeadersDroppedWhenReframed),
      this.request,
      authority,
    );
    this.client.socket.write(`${line}${lines}${upgrade}\r\n`, 'latin1');
    const isWebSocket = protocol === 'websocket';
    this.client.becomes(
      new UpgradeTunnel({ client: this.client.socket, instance: socket, isWebSocket, ended }),
      bytes,
    );
  }

  /** A failure response is buffered until it is known whether another attempt follows. */
  respondedBadly(attempt: ForwardedAttempt, status: number): void {
    this.#dropHeld();
    this.#held = attempt;
    this.attemptFailed(attempt, `it responded with status ${status}`);
  }

  attemptFailed(attempt: ForwardedAttempt, why: string): void {
    // Check which attempt ended, because an earlier attempt may end while the request body is being sent to a
    // later attempt.
    if (attempt.target === this.#target) this.#sending = undefined;
    this.#observer.attemptFailed(attempt, why);
  }

  /** Sends as much of a buffered failure response as has arrived. */
  passHeld(head: string, bytes: readonly Buffer[], from: UpstreamResponseSource | undefined): void {
    this.hasBegun = true;
    this.#responding = from;
    const { socket, writer } = this.client;
    socket.cork();
    socket.write(head, 'latin1');
    for (const each of bytes) writer.write(each);
    socket.uncork();
    if (from === undefined) this.responseEnded();
  }

  responseEnded(): void {
    this.client.writer.end();
    this.#finish();
    this.client.responded();
  }

  /** Cuts off a response that broke midway, so that the client does not take it as complete. */
  cutOff(): void {
    if (this.#isOver) return;
    this.#finish();
    this.client.cutOff();
  }

  /**
   * Frees a large request body. A small one is kept even if the request is not idempotent, because an
   * instance may refuse it without executing it, which allows a retry.
   */
  #releaseLargeBody(): void {
    if (this.#bodyBytes <= limits.repeatedBodyBytesMax) return;
    this.#body = [];
    this.#hasLostBody = true;
  }

  #dropHeld(): void {
    this.#held?.discard();
    this.#held = undefined;
  }

  #finish(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#observer.ended(this);
    this.#responding = undefined;
    this.#sending = undefined;
    this.#body = [];
  }
}
