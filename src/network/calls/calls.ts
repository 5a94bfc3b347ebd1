import { AsyncLocalStorage } from 'node:async_hooks';
import type { Transport } from '@connectrpc/connect';
import type { Dispatcher } from 'undici';
import type { Clock } from '../../foundation/host/index.ts';
import { callerHeader, checkOptions, HoldfastError } from '../../foundation/std/index.ts';
import { addresseeHeader } from './addressee.ts';
import type {
  CallPreferences,
  Calls,
  CallsOptions,
  FetchInit,
  RequestOptions,
  TransportCallStarter,
  TransportOptions,
} from './caller.ts';
import { attemptHeader, CallContext, currentContext, timeoutHeader } from './context.ts';
import type { UpstreamState } from './core/explain.ts';
import { type Repeatability, repeatabilityOf } from './core/repeatability.ts';
import type { CallTerms } from './core/terms.ts';
import { IdempotentRouteMatcher } from './declared-routes.ts';
import type { Instance } from './discovery.ts';
import type { Exchange, Target } from './driver/exchange.ts';
import { type CallOptions, UpstreamDriver } from './driver/upstream.ts';
import { fetchFromService } from './fetch.ts';
import type { GrpcConnections } from './grpc/connections.ts';
import { LazyGrpcClientLoader } from './grpc/lazy.ts';
import { ServiceDispatcher } from './http/dispatcher.ts';
import { HttpExchange, type OutgoingRequest } from './http/exchange.ts';
import { FetchExchange } from './http/fetched.ts';
import { toFlatHeaderList } from './http/outgoing.ts';
import { ConnectionPools } from './http/pools.ts';
import { notifyAttemptReplaced } from './http/replaced-notice.ts';
import type { CallResponse } from './http/response.ts';
import { loadUndiciPoolClass } from './http/undici.ts';
import { limits } from './limits.ts';
import { LinkConnections } from './link/connections.ts';
import { LinkExchange } from './link/exchange.ts';
import { linkOptionsOfRoutedRequest } from './link/routed-request.ts';
import { callsOptions, requestOptions, transportOptions } from './options.ts';
import type { UpstreamPolicy } from './policy.ts';
import { checkPerCallLimits, checkUpstreamPolicies } from './policy-check.ts';
import { attemptHeaderNames, mergeHeaders } from './propagation.ts';
import { formatTraceparent } from './trace.ts';

export function createCalls(options: CallsOptions): Calls {
  checkOptions('createCalls', options, callsOptions);
  return new ProcessCalls(options);
}

class ProcessCalls implements Calls, TransportCallStarter {
  readonly #options: CallsOptions;
  readonly #upstreams = new Map<string, UpstreamDriver>();
  readonly #pools = new ConnectionPools();
  readonly #grpc = new LazyGrpcClientLoader();
  readonly #links: LinkConnections | undefined;
  readonly #instances = new Map<string, readonly Instance[]>();
  readonly #outside = AsyncLocalStorage.snapshot();
  readonly #policies = new Map<string, UpstreamPolicy>();
  readonly #declared = new Map<string, IdempotentRouteMatcher>();
  #closed = false;

  constructor(options: CallsOptions) {
    this.#options = options;
    this.#links = options.links && new LinkConnections(options.host, options.links.clusterKey);
    this.adopt(options.policies ?? {});
  }

  adopt(policies: Readonly<Record<string, UpstreamPolicy>>): void {
    checkUpstreamPolicies(policies);
    for (const [service, policy] of Object.entries(policies)) {
      this.#policies.set(service, policy);
      this.#declared.set(service, new IdempotentRouteMatcher(policy.idempotent ?? []));
      this.#upstreams.get(service)?.adopt(policy);
    }
  }

  get forward(): Calls['forward'] {
    return this.#links?.forward;
  }

  get clock(): Clock {
    return this.#options.host.clock;
  }

  request(service: string, options: RequestOptions): Promise<CallResponse> {
    return new Promise((resolve, reject) => {
      checkOptions('calls.request', options, requestOptions, 'internal');

      const { request, call } = this.#prepareHttp(service, options);
      const http = new HttpExchange(this.#pools, request, resolve, reject);
      const links = this.#links;
      const link = options.link ?? linkOptionsOfRoutedRequest(options);
      this.start(service, links && link ? new LinkExchange(links, http, link) : http, call);
    });
  }

  /** An arrow function, so that it keeps `this` when it is passed to a library as its `fetch` option. */
  readonly fetch = (input: string | URL | Request, init?: FetchInit): Promise<Response> => {
    return fetchFromService(this, input, init, (service, options, { mayLast, silenceMs }) => {
      return new Promise((resolve, reject) => {
        const { request, call } = this.#prepareHttp(service, options);
        const { clock } = this;
        const exchange = new FetchExchange({
          pools: this.#pools,
          clock,
          request,
          silenceMs,
          resolve,
          reject,
        });
        this.start(service, exchange, { ...call, mayLast, becomesStream: true });
      });
    });
  };

  #prepareHttp(service: string, options: RequestOptions): { request: OutgoingRequest; call: CallOptions } {
    const method = (options.method ?? 'GET').toUpperCase();
    const context = this.contextOf(options.context);
    const repeatability = options.isKeyed
      ? 'always'
      : this.repeatability(service, method, options.path, options.idempotent);
    const terms = this.terms(service, options, context, repeatability);
    const request = {
      method: method as Dispatcher.HttpMethod,
      path: options.path,
      body: options.json === undefined ? options.body : JSON.stringify(options.json),
      isRepeatable: this.mayRepeat(service, terms),
      responseBytesMax: options.responseBytesMax ?? limits.answerBytesMax,
      headers: (target: Target) => {
        const headers = this.travelling(context, target);
        if (options.json !== undefined) headers['content-type'] = 'application/json';
        // Fast path for calls without custom headers.
        if (options.headers === undefined) return headers;
        return mergeHeaders(toFlatHeaderList(options.headers), headers, attemptHeaderNames);
      },
    };
    const timeoutMs = this.timeoutMs(options.timeoutMs, context, options.defaultTimeoutMs);
    const { signal, description } = options;
    return { request, call: { timeoutMs, signal, context, description, ...terms } };
  }

  dispatcher(service?: string, preferences: CallPreferences = {}): Dispatcher {
    return new ServiceDispatcher(this, this.#pools, service, preferences);
  }

  transport(service: string, options: TransportOptions = {}): Transport {
    checkOptions('calls.transport', options, transportOptions, 'internal');
    return this.#grpc.transport(this, service, options);
  }

  explain(service?: string): readonly UpstreamState[] {
    return [...this.#upstreams]
      .filter(([name]) => service === undefined || name === service)
      .map(([, upstream]) => upstream.explain());
  }

  terms(
    service: string,
    preferences: CallPreferences,
    context: CallContext | undefined,
    repeatability: Repeatability,
  ): CallTerms {
    checkPerCallLimits(preferences);
    const policy = this.#policies.get(service);
    return {
      idempotent: repeatability !== 'never',
      repeatability,
      isWithinRetry: context !== undefined && context.inheritedAttempt > 1,
      key: preferences.key,
      attemptTimeoutMs: preferences.attemptTimeoutMs ?? policy?.attemptTimeoutMs,
      hedge: preferences.hedge ?? policy?.hedge,
    };
  }

  start(service: string, exchange: Exchange, options: CallOptions): void {
    if (this.#closed) {
      exchange.fail(
        new HoldfastError('failed_precondition', 'These calls are closed: the process is stopping.'),
      );
      return;
    }
    this.upstream(service).start(exchange, options);
  }

  prepare(service: string): void {
    loadUndiciPoolClass();
    if (!this.#closed) this.upstream(service);
  }

  grpcConnections(): Promise<GrpcConnections> {
    return this.#grpc.connections();
  }

  upstream(service: string): UpstreamDriver {
    const known = this.#upstreams.get(service);
    if (known !== undefined) return known;
    if (this.#upstreams.size >= limits.upstreamsMax) {
      const text = `This process calls ${limits.upstreamsMax} services already; are the names made up?`;
      throw new HoldfastError('resource_exhausted', text, { retryable: false });
    }
    const { host, discovery, zone, observe, detail, links } = this.#options;
    const policy = this.#policies.get(service);
    const onInstances = (instances: readonly Instance[]): void => this.#retain(service, instances);
    const onReplaced = (target: Target): void =>
      notifyAttemptReplaced(this.#pools, target, links?.clusterKey);
    // The driver's discovery watch serves many requests, so it must not inherit the async context of the
    // first request.
    const made = this.#outside(
      () =>
        new UpstreamDriver({
          service,
          host,
          discovery,
          policy,
          zone,
          observe,
          detail,
          onInstances,
          onReplaced,
        }),
    );
    this.#upstreams.set(service, made);
    return made;
  }

  repeatability(service: string, method: string, path: string, idempotent?: boolean): Repeatability {
    const isListed = this.#declared.get(service)?.has(method, path) === true;
    return repeatabilityOf(method, idempotent ?? (isListed || undefined));
  }

  mayRepeat(service: string, { idempotent, isWithinRetry }: CallTerms): boolean {
    return idempotent && isWithinRetry !== true && this.#policies.get(service)?.attemptsMax !== 1;
  }

  /** Closes the connections to instances that are no longer listed. */
  #retain(service: string, instances: readonly Instance[]): void {
    this.#instances.set(service, instances);
    const all = [...this.#instances.values()].flat();
    this.#pools.retain(all);
    this.#links?.retain(all);
    this.#grpc.retain(new Set(all.map(({ host, port }) => `${host} ${port}`)));
  }

  timeoutMs(requestedMs: number | undefined, context: CallContext | undefined, defaultMs?: number): number {
    if (requestedMs !== undefined && !(requestedMs > 0)) {
      throw new HoldfastError('invalid_argument', `timeoutMs must be more than 0, not ${requestedMs}.`);
    }
    const wanted = Math.min(requestedMs ?? Number.POSITIVE_INFINITY, limits.callTimeoutMsMax);
    const deadlineMs = context?.deadlineMs;
    if (deadlineMs === undefined)
      return requestedMs === undefined ? (defaultMs ?? limits.callTimeoutMs) : wanted;
    return Math.min(wanted, Math.max(0, deadlineMs - this.#options.host.clock.nowMs()));
  }

  contextOf(given?: CallContext): CallContext {
    const { host, startTrace } = this.#options;
    return given ?? currentContext() ?? new CallContext({ random: host.random, startTrace });
  }

  travelling({ trace, inheritedAttempt }: CallContext, target: Target): Record<string, string> {
    const headers: Record<string, string> = {
      traceparent: formatTraceparent(trace, target.spanId),
      [timeoutHeader]: String(Math.max(1, Math.floor(target.remainingMs))),
    };
    const { serviceName } = this.#options.host;
    if (serviceName !== undefined) headers[callerHeader] = serviceName;
    if (target.addressee !== undefined) headers[addresseeHeader] = target.addressee;
    const overall = target.attempt + inheritedAttempt - 1;
    if (overall > 1) headers[attemptHeader] = String(overall);
    if (trace.state !== undefined) headers.tracestate = trace.state;
    return headers;
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const upstream of this.#upstreams.values()) upstream.close();
    this.#grpc.close();
    await Promise.all([this.#pools.close(), this.#links?.close()]);
  }
}
