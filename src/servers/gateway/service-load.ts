import type { Instance, Upstream } from '../../network/calls/index.ts';
import type { ResolvedUpstreamConfig } from './config/index.ts';
import { AdaptiveConcurrencyLimit, isBelowConcurrencyLimit } from './core/concurrency-limit.ts';
import { RequestRateMeter } from './core/load-meter.ts';

/** Tracks the gateway's load on one service, and its remaining capacity. */
export class ServiceLoadTracker {
  readonly upstream: Upstream;
  #rules: ResolvedUpstreamConfig;
  #limit: AdaptiveConcurrencyLimit | undefined;
  #inFlight = 0;
  /** One meter per instance address. Those of departed instances are kept, since they are few and small. */
  #meters = new Map<string, RequestRateMeter>();

  constructor(upstream: Upstream, rules: ResolvedUpstreamConfig) {
    this.upstream = upstream;
    this.#rules = rules;
    this.#limit = limitOf(rules);
  }

  get label(): string {
    return this.#rules.label;
  }

  adopt(rules: ResolvedUpstreamConfig): void {
    if (rules.loadAlertPerS !== this.#rules.loadAlertPerS) this.#meters = new Map();
    const isSame = rules.adaptiveLimit === this.#rules.adaptiveLimit;
    this.#rules = rules;
    if (!isSame) this.#limit = limitOf(rules);
  }

  /**
   * Whether a request can be admitted, given the fraction of the service's capacity that its route may use.
   */
  hasRoom(share: number): boolean {
    const limit = this.#limit;
    if (share === 1 && limit === undefined) return true;
    const capacity = this.#rules.inFlightMax * this.upstream.instances.length;
    return isBelowConcurrencyLimit(this.#inFlight, Math.min(capacity, limit?.limit ?? capacity), share);
  }

  begin(): void {
    this.#inFlight += 1;
  }

  end(): void {
    this.#inFlight -= 1;
  }

  /** Reports a response's latency to the adaptive limit, before the request ends. */
  responded(latencyMs: number, nowMs: number): void {
    this.#limit?.responded(latencyMs, this.#inFlight, nowMs);
  }

  /** Counts a request to an instance. Returns the threshold if it is exceeded, at most once per second. */
  exceeded({ host, port }: Instance, nowMs: number): number | undefined {
    const { loadAlertPerS } = this.#rules;
    if (loadAlertPerS === undefined) return undefined;
    const address = `${host}:${port}`;
    let meter = this.#meters.get(address);
    if (meter === undefined) {
      meter = new RequestRateMeter(loadAlertPerS);
      this.#meters.set(address, meter);
    }
    return meter.count(nowMs) ? loadAlertPerS : undefined;
  }
}

const limitOf = ({
  adaptiveLimit,
  inFlightMax,
}: ResolvedUpstreamConfig): AdaptiveConcurrencyLimit | undefined =>
  adaptiveLimit ? new AdaptiveConcurrencyLimit(inFlightMax * 100) : undefined;
