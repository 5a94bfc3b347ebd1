import type { Dispatcher } from 'undici';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { CallPreferences, TransportCallStarter } from '../caller.ts';
import type { Target } from '../driver/exchange.ts';
import { attemptHeaderNames, mergeHeaders } from '../propagation.ts';
import { callTimeoutsOf, refuseUnsupportedRequest, targetServiceOf, toFlatHeaderList } from './outgoing.ts';
import type { ConnectionPools } from './pools.ts';
import { ResponseRelay } from './relay.ts';
import { RequestBody } from './request-body.ts';
import { StreamedHttpExchange } from './streamed.ts';
import { Dispatcher as BaseDispatcher, loadDispatcherMethods } from './undici.ts';

type Callback = () => void;

/**
 * An undici Dispatcher, like its Pool and Agent, that turns every request into a call of a service. Responses
 * are streamed. Handlers get failures as HoldfastErrors, and the reason of an abort unchanged. Informational
 * responses (1xx) are not passed on.
 */
export class ServiceDispatcher extends BaseDispatcher {
  readonly #caller: TransportCallStarter;
  readonly #pools: ConnectionPools;
  readonly #service: string | undefined;
  readonly #preferences: CallPreferences;
  readonly #inFlight = new Set<ResponseRelay>();
  #state: 'open' | 'closed' | 'destroyed' = 'open';
  #whenIdle = Promise.withResolvers<void>();

  constructor(
    caller: TransportCallStarter,
    pools: ConnectionPools,
    service: string | undefined,
    preferences: CallPreferences,
  ) {
    super();
    loadDispatcherMethods();
    this.#caller = caller;
    this.#pools = pools;
    this.#service = service;
    this.#preferences = preferences;
  }

  get closed(): boolean {
    return this.#state !== 'open';
  }

  get destroyed(): boolean {
    return this.#state === 'destroyed';
  }

  /** Returns true until closed. It applies no backpressure: a call fails if its queue times out. */
  override dispatch(options: Dispatcher.DispatchOptions, handler: Dispatcher.DispatchHandler): boolean {
    if (typeof handler !== 'object' || typeof handler.onRequestStart !== 'function') {
      const text =
        'An undici before 8 needs this dispatcher wrapped in the Dispatcher1Wrapper of undici 8.';
      throw new HoldfastError('invalid_argument', text);
    }
    const abandoned = new AbortController();
    let exchange: StreamedHttpExchange | undefined;
    const relay: ResponseRelay = new ResponseRelay(handler, () => {
      this.#ended(relay);
      exchange?.over();
      if (relay.aborted) abandoned.abort(relay.reason);
    });
    if (this.#state !== 'open') {
      relay.fail(new HoldfastError('failed_precondition', `This dispatcher is ${this.#state}.`));
      return false;
    }
    this.#inFlight.add(relay);
    try {
      relay.start();
      if (!relay.isOver) this.#start(options, relay, abandoned.signal, (made) => (exchange = made));
    } catch (error) {
      relay.fail(error as Error);
    }
    return true;
  }

  #start(
    options: Dispatcher.DispatchOptions,
    relay: ResponseRelay,
    signal: AbortSignal,
    onExchange: (exchange: StreamedHttpExchange) => void,
  ): void {
    refuseUnsupportedRequest(options);
    const caller = this.#caller;
    const service = targetServiceOf(this.#service, options.origin);
    const { path, method, query, bodyTimeout } = options;
    const body = new RequestBody(options.body);
    const own = toFlatHeaderList(options.headers);
    const context = caller.contextOf();
    const idempotent = this.#preferences.idempotent ?? options.idempotent;
    const preferences = {
      ...this.#preferences,
      ...callTimeoutsOf(options, this.#preferences),
      // A body that cannot be replayed is never resent, even if declared idempotent.
      idempotent: body.isReplayable ? (idempotent ?? undefined) : false,
    };
    const repeatability = caller.repeatability(service, method, path, preferences.idempotent);
    const terms = caller.terms(service, preferences, context, repeatability);
    const timeoutMs = caller.timeoutMs(preferences.timeoutMs, context);
    const isRepeatable = caller.mayRepeat(service, terms);
    const request = {
      service,
      body,
      deadlineMs: caller.clock.nowMs() + timeoutMs,
      method,
      path,
      message: (target: Target) => ({
        path,
        method,
        isRepeatable,
        body: body.content ?? null,
        headers: mergeHeaders(own, caller.travelling(context, target), attemptHeaderNames),
        ...(query === undefined || query === null ? {} : { query }),
        ...(typeof bodyTimeout === 'number' ? { bodyTimeout } : {}),
      }),
    };
    const exchange = new StreamedHttpExchange(this.#pools, caller.clock, request, relay);
    onExchange(exchange);
    caller.start(service, exchange, { ...terms, timeoutMs, signal, context });
  }

  #ended(relay: ResponseRelay): void {
    this.#inFlight.delete(relay);
    if (this.#state !== 'open' && this.#inFlight.size === 0) this.#whenIdle.resolve();
  }

  /** Waits for this dispatcher's calls to finish. The parent `Calls` stays open. */
  override close(): Promise<void>;
  override close(callback: Callback): void;
  override close(callback?: Callback): Promise<void> | undefined {
    if (this.#state === 'open') this.#state = 'closed';
    return this.#settled(callback);
  }

  /** Aborts this dispatcher's calls. The parent `Calls` stays open. */
  override destroy(): Promise<void>;
  override destroy(error: Error | null): Promise<void>;
  override destroy(callback: Callback): void;
  override destroy(error: Error | null, callback: Callback): void;
  override destroy(error?: Error | null | Callback, callback?: Callback): Promise<void> | undefined {
    if (typeof error === 'function') return this.destroy(null, error) as undefined;
    this.#state = 'destroyed';
    const cause = error ?? undefined;
    const why = new HoldfastError('cancelled', 'The dispatcher of this call was destroyed.', { cause });
    for (const relay of [...this.#inFlight]) relay.abort(why);
    return this.#settled(callback);
  }

  #settled(callback: Callback | undefined): Promise<void> | undefined {
    if (this.#inFlight.size === 0) this.#whenIdle.resolve();
    if (callback === undefined) return this.#whenIdle.promise;
    this.#whenIdle.promise.then(callback);
    return undefined;
  }
}
