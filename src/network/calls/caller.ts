import type { Transport } from '@connectrpc/connect';
import type { Dispatcher } from 'undici';
import type { Clock, Host, MessageDescription } from '../../foundation/host/index.ts';
import type { Observe } from '../../foundation/std/index.ts';
import type { CallContext, StartTrace } from './context.ts';
import type { UpstreamState } from './core/explain.ts';
import type { Repeatability } from './core/repeatability.ts';
import type { CallTerms } from './core/terms.ts';
import type { Discovery } from './discovery.ts';
import type { Exchange, Target } from './driver/exchange.ts';
import type { CallOptions, Upstream } from './driver/upstream.ts';
import type { CallsEvent, Detail } from './events.ts';
import type { GrpcConnections } from './grpc/connections.ts';
import type { CallResponse } from './http/response.ts';
import type { LinkConnections } from './link/connections.ts';
import type { LinkRequestOptions } from './link/exchange.ts';
import type { UpstreamPolicy } from './policy.ts';

/** The options of `fetch`, plus those of a call. */
export interface FetchInit extends RequestInit {
  readonly holdfast?: (ResponsePreferences & LastingResponse) | undefined;
}

export interface LastingResponse {
  /** If true, `timeoutMs` stops applying once a streamed response body begins. */
  readonly mayLast?: boolean | undefined;
  /** @internal As in `RequestOptions`. */
  readonly defaultTimeoutMs?: number | undefined;
}

/** Per-call options. */
export interface CallPreferences {
  /** Timeout of the whole call, including retries. It never extends the current request's deadline. */
  readonly timeoutMs?: number | undefined;
  /** Timeout of each attempt. The default comes from the service's policy. */
  readonly attemptTimeoutMs?: number | undefined;
  /**
   * Whether the call is safe to send twice, even while its first attempt runs. By default this is true only
   * for reads.
   */
  readonly idempotent?: boolean | undefined;
  /**
   * @internal Whether the request has an idempotency key, so that the service executes it once and gives
   * every attempt the same response.
   */
  readonly isKeyed?: boolean | undefined;
  /** Calls with the same key go to the same instance, where the policy's balance is ring-hash. */
  readonly key?: string | undefined;
  /** Sends an idempotent call to a second instance when the first takes longer than the service's p95. */
  readonly hedge?: boolean | undefined;
}

/** Options of a call made with `request` or `fetch`. */
export interface ResponsePreferences extends CallPreferences {
  /** Limits a response body that is buffered or decompressed, in bytes; 16 MiB by default. */
  readonly responseBytesMax?: number | undefined;
}

export interface RequestOptions extends ResponsePreferences {
  /** GET by default. Any method may carry a body. */
  readonly method?: string | undefined;
  /** Path and query, percent-encoded: `/echo?msg=a%20b`. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | undefined;
  /** Sent as a JSON body; not together with `body`. */
  readonly json?: unknown;
  readonly signal?: AbortSignal | undefined;
  /**
   * The template of `path`, such as `/orders/:id`, if the service has that route from `serveRoutes`. The call
   * then uses a link where the instance offers one. The handler notices when a write that has a `signal` is
   * given up.
   */
  readonly route?: string | undefined;
  /** The request this call belongs to; by default the one being handled. */
  readonly context?: CallContext | undefined;
  /** @internal Replaces `callTimeoutMs` for a call with no `timeoutMs` and no inherited deadline. */
  readonly defaultTimeoutMs?: number | undefined;
  /**
   * @internal Set by typed clients. The call then uses a link (a persistent connection between services)
   * instead of HTTP, if the instance supports links.
   */
  readonly link?: LinkRequestOptions | undefined;
  /** @internal The request in its protocol's words, for the message record. */
  readonly description?: MessageDescription | undefined;
}

/** Options for all calls of one gRPC transport. Idempotency comes from each method's descriptor. */
export type TransportOptions = Pick<CallPreferences, 'attemptTimeoutMs' | 'key' | 'hedge'> & {
  /** Compresses request messages of 1 KiB or more. Compressed responses are always accepted. */
  readonly compression?: 'gzip' | 'deflate' | undefined;
};

export interface Calls {
  /**
   * Calls `service` over HTTP. Resolves for any status; rejects with a `HoldfastError` if no response
   * arrives.
   */
  request(service: string, options: RequestOptions): Promise<CallResponse>;
  /**
   * A drop-in replacement for `fetch`. The URL's host is the service, `http://echo-a/echo?msg=hi`. It follows
   * redirects within the service, decompresses, and streams long responses. Failures are HoldfastErrors.
   */
  fetch(input: string | URL | Request, init?: FetchInit): Promise<Response>;
  /**
   * Returns an undici dispatcher for `request`, `stream`, `pipeline` and `fetch`:
   * `undici.request('http://echo-a/echo', { dispatcher: calls.dispatcher() })`. The URL's host is the
   * service, unless one is given. Responses are streamed, and `preferences` apply to all calls. A body that
   * is a stream, an iterable or a form, as every body of `fetch` is, cannot be retried once reading has
   * begun. The deadline is 1 s including the body, unless `preferences.timeoutMs` or undici's options change
   * it: `headersTimeout` bounds each attempt, and `bodyTimeout` the silence within a response.
   */
  dispatcher(service?: string, preferences?: CallPreferences): Dispatcher;
  /** For typed gRPC clients: `createClient(ServiceA, calls.transport('echo-a'))`. */
  transport(service: string, options?: TransportOptions): Transport;
  /**
   * Returns the upstream for a custom transport, whose calls get the usual balancing, retries and ejection.
   */
  upstream(service: string): Upstream;
  /**
   * Replaces the policies of these services, also for calls in flight, and keeps the state of their
   * instances. Throws `invalid_argument` for an invalid policy.
   */
  adopt(policies: Readonly<Record<string, UpstreamPolicy>>): void;
  /** Returns the gRPC connections that all calls of this process share, for a custom transport. */
  grpcConnections(): Promise<GrpcConnections>;
  /**
   * @internal Forwards a gateway's request over a link (a persistent connection between services). It is
   * undefined if links are disabled.
   */
  readonly forward?: LinkConnections['forward'] | undefined;
  /** @internal Classifies a request by its own `idempotent`, the policy's routes, and its method. */
  repeatability(service: string, method: string, path: string, idempotent?: boolean): Repeatability;
  /** Resolves a service now, so that its first call neither waits nor fails if the registry goes down. */
  prepare(service: string): void;
  /** Returns the client-side state of one service, or of all services called so far. */
  explain(service?: string): readonly UpstreamState[];
  close(): Promise<void>;
}

export interface CallsOptions {
  readonly host: Host;
  readonly discovery: Discovery;
  /** Policies by service name, which override the defaults. */
  readonly policies?: Readonly<Record<string, UpstreamPolicy>> | undefined;
  /** The zone of this process. Instances in the same zone are preferred. */
  readonly zone?: string | undefined;
  /**
   * Lets typed calls use links (persistent connections between services), which are authenticated with the
   * cluster key. Without this option, typed calls use HTTP.
   */
  readonly links?: { readonly clusterKey: string | undefined } | undefined;
  readonly observe?: Observe<CallsEvent> | undefined;
  readonly detail?: Detail | undefined;
  /** Starts the traces of calls that are made outside a request. */
  readonly startTrace?: StartTrace | undefined;
}

/** The part of `Calls` that a transport uses. */
export interface TransportCallStarter extends Pick<Calls, 'repeatability'> {
  readonly clock: Clock;
  /** Starts a call; it fails with `failed_precondition` after `close`. */
  start(service: string, exchange: Exchange, options: CallOptions): void;
  /** Returns the requested timeout, capped by the deadline of the current request. */
  timeoutMs(requestedMs: number | undefined, context: CallContext | undefined, defaultMs?: number): number;
  /** Combines the caller's options, the service's policy and the request context. */
  terms(
    service: string,
    preferences: CallPreferences,
    context: CallContext | undefined,
    repeatability: Repeatability,
  ): CallTerms;
  /** Whether the transport may resend a request that it has already sent. */
  mayRepeat(service: string, terms: CallTerms): boolean;
  /** Returns the given context, else that of the current request, else a new one. */
  contextOf(given?: CallContext): CallContext;
  /** Returns the headers that an attempt propagates to the next hop, with lower-case names. */
  travelling(context: CallContext, target: Target): Record<string, string>;
}
