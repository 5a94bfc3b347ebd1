import type { Instance, InstanceState } from '../discovery.ts';
import { limits } from '../limits.ts';
import { UpstreamEndpoint } from './endpoint.ts';

/**
 * The listed instances and their state. The state outlives a short absence from the list, so that a flapping
 * list neither forgets an ejection nor loses count of the calls in flight.
 */
export class UpstreamEndpointList {
  #listed = new Map<string, UpstreamEndpoint>();
  /** Instances that are no longer listed, oldest first. The map is bounded. */
  readonly #departed = new Map<string, UpstreamEndpoint>();
  /**
   * The instances that take new calls: ready instances with a non-zero weight. If there are none, healthy
   * instances that an operator ejected, and otherwise draining instances.
   */
  #eligible: readonly UpstreamEndpoint[] = [];
  /**
   * No instance counts as warmed up before this time, because the service's first instances have only just
   * appeared.
   */
  #coldUntilMs = Number.NEGATIVE_INFINITY;

  get endpoints(): ReadonlyMap<string, UpstreamEndpoint> {
    return this.#listed;
  }

  get eligible(): readonly UpstreamEndpoint[] {
    return this.#eligible;
  }

  know(instances: readonly Instance[], nowMs: number): void {
    const before = this.#listed;
    const wereReady = new Set(this.#eligible.filter(({ instance }) => instance.state === 'ready'));
    const latencyMs = averageLatencyMs([...before.values()], nowMs);
    this.#listed = new Map();
    for (const instance of instances) {
      const known = before.get(instance.id) ?? this.#departed.get(instance.id);
      const isSame = known !== undefined && known.instance.incarnation === instance.incarnation;
      const endpoint = isSame ? known : new UpstreamEndpoint(instance, latencyMs, nowMs);
      endpoint.instance = instance;
      endpoint.isGone = false;
      this.#listed.set(instance.id, endpoint);
      this.#departed.delete(instance.id);
    }
    for (const [id, endpoint] of before)
      if (this.#listed.get(id) !== endpoint) this.#depart(id, endpoint, nowMs);
    this.#choose(wereReady, nowMs);
  }

  forget(): void {
    this.#eligible = [];
  }

  #depart(id: string, endpoint: UpstreamEndpoint, nowMs: number): void {
    endpoint.isGone = true;
    // The probe's outcome will be ignored, so it must not hold the probe slot forever.
    if (endpoint.breaker.isProbing) endpoint.breaker.freeProbe(nowMs);
    // A process that a restart of the same instance has replaced is never listed again, so its state is not
    // kept.
    if (this.#listed.has(id)) return;
    this.#departed.set(id, endpoint);
    if (this.#departed.size <= limits.departedKept) return;
    const [oldest] = this.#departed.keys();
    this.#departed.delete(oldest as string);
  }

  #choose(wereReady: ReadonlySet<UpstreamEndpoint>, nowMs: number): void {
    const weighty = [...this.#listed.values()].filter(({ instance }) => instance.weight > 0);
    const inState = (state: InstanceState) => weighty.filter(({ instance }) => instance.state === state);
    const ready = inState('ready');
    const ejected = inState('ejected');
    this.#eligible = ready.length > 0 ? ready : ejected.length > 0 ? ejected : inState('draining');
    const heaviest = Math.max(...this.#eligible.map(({ instance }) => instance.weight));
    for (const endpoint of this.#eligible) endpoint.share = endpoint.instance.weight / heaviest;
    const newcomers = ready.filter((endpoint) => !wereReady.has(endpoint));
    if (newcomers.length === ready.length) this.#coldUntilMs = nowMs + limits.slowStartMs;
    // Slow start applies only if warm instances exist to absorb the load that the new one does not take.
    if (nowMs >= this.#coldUntilMs) for (const endpoint of newcomers) endpoint.warmUp(nowMs);
  }
}

function averageLatencyMs(endpoints: readonly UpstreamEndpoint[], nowMs: number): number {
  if (endpoints.length === 0) return 0;
  return endpoints.reduce((sum, { latency }) => sum + latency.at(nowMs), 0) / endpoints.length;
}
