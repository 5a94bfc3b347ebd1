import { authorityOf, must, type Prng } from '../../../foundation/std/index.ts';
import type { Instance } from '../discovery.ts';
import { limits } from '../limits.ts';
import type { Balance } from '../policy.ts';
import type { ChosenBy, PassedOver } from './attempt.ts';
import type { Balancer } from './balance/balancer.ts';
import { createBalancer } from './balance/create.ts';
import type { UpstreamEndpoint } from './endpoint.ts';
import type { UpstreamReport } from './events.ts';
import {
  ejectionReason,
  isPossibleOutlier,
  type SuccessAndFailureCounts,
  sumOutcomeCounts,
} from './outlier.ts';
import { mayResendSlowCall } from './retry.ts';
import { UpstreamEndpointList } from './roster.ts';
import { type CallTerms, countsAsInFlight } from './terms.ts';
import { endpointsInPreferredZone } from './zone.ts';

/** The properties of a call that affect the choice of an instance. */
export interface InstanceSelectionCriteria {
  readonly terms: CallTerms;
  readonly tried: readonly string[] | undefined;
}

/**
 * The best target available to another attempt. `full`: it would have to queue. `poor`: only unhealthy
 * instances remain, including an ejected one that is restored as a last resort.
 */
export type RetryTargetAvailability = 'good' | 'full' | 'poor' | 'none';

export interface InstanceSelectorSettings {
  readonly balance: Balance;
  readonly inFlightMax: number;
  readonly ejects: boolean;
  readonly ejectAfterFailures?: number | undefined;
}

/**
 * Holds the instances of one service, and chooses the one for the next attempt.
 *
 * Invariants: at most half of the eligible instances are ejected, and never the last reachable one; an
 * ejected instance gets only its probe; an instance at its in-flight limit gets no further call.
 */
export class InstanceSelector {
  readonly #prng: Prng;
  #balance: Balance;
  #balancer: Balancer;
  #inFlightMax: number;
  readonly #zone: string | undefined;
  #ejects: boolean;
  #ejectAfterFailures: number | undefined;
  readonly #report: (report: UpstreamReport) => void;
  readonly #roster = new UpstreamEndpointList();
  #ejected: readonly UpstreamEndpoint[] = [];
  /** The non-ejected instances in the local zone, if there are enough of them. */
  #preferred: readonly UpstreamEndpoint[] = [];
  #usable: readonly UpstreamEndpoint[] = [];
  /** Zone preference is off until then, because most calls to the local zone fail. */
  #ignoreZoneUntilMs = Number.NEGATIVE_INFINITY;
  /** The reason for the latest choice. */
  chosenBy: ChosenBy;
  /** The instances that the latest choice may have skipped. */
  #skipped: readonly UpstreamEndpoint[] = [];

  constructor(
    options: InstanceSelectorSettings & {
      readonly prng: Prng;
      readonly zone: string | undefined;
      readonly report: (report: UpstreamReport) => void;
    },
  ) {
    this.#prng = options.prng;
    this.#balance = options.balance;
    this.#balancer = createBalancer(options.balance, options.prng);
    this.#inFlightMax = options.inFlightMax;
    this.#zone = options.zone;
    this.#ejects = options.ejects;
    this.#ejectAfterFailures = options.ejectAfterFailures;
    this.#report = options.report;
    this.chosenBy = options.balance;
  }

  /** Replaces the settings and keeps the state of the instances. */
  adopt(settings: InstanceSelectorSettings): void {
    this.#inFlightMax = settings.inFlightMax;
    this.#ejects = settings.ejects;
    this.#ejectAfterFailures = settings.ejectAfterFailures;
    if (settings.balance === this.#balance) return;
    this.#balance = settings.balance;
    this.#balancer = createBalancer(settings.balance, this.#prng);
    this.#balancer.know(this.eligible);
    this.#partition();
  }

  get endpoints(): ReadonlyMap<string, UpstreamEndpoint> {
    return this.#roster.endpoints;
  }

  /** The instances that take new calls: the ready ones, if there are any. */
  get eligible(): readonly UpstreamEndpoint[] {
    return this.#roster.eligible;
  }

  get preferred(): readonly UpstreamEndpoint[] {
    return this.#preferred;
  }

  know(instances: readonly Instance[], nowMs: number): void {
    this.#roster.know(instances, nowMs);
    this.#balancer.know(this.eligible);
    this.#partition();
    this.#restoreSurplus(nowMs);
  }

  forget(): void {
    this.#roster.forget();
    this.#partition();
  }

  /**
   * Chooses the instance for the next attempt. Returns `busy` if all remaining candidates are at their
   * in-flight limit, and undefined if no candidate remains.
   */
  choose(call: InstanceSelectionCriteria, nowMs: number): UpstreamEndpoint | 'busy' | undefined {
    this.#skipped = this.#ejected;
    // Only a first attempt may probe an ejected instance. A retry needs an instance that is known to be
    // healthy.
    const mayProbe = this.#ejected.length > 0 && call.tried === undefined;
    const probed = mayProbe ? this.#probedBy(call, nowMs) : undefined;
    if (probed !== undefined) return probed;
    this.chosenBy = this.#balance;
    const candidates = nowMs < this.#ignoreZoneUntilMs ? this.#usable : this.#preferred;
    if (candidates.length > 0) {
      const picked = this.#balancer.pick(candidates, nowMs, call.terms.key);
      if (this.#obstacle(picked, call, nowMs) === undefined) return this.#chosen(picked, nowMs);
    }
    return this.#search(call, nowMs);
  }

  /**
   * Returns whether a retry would find a healthy instance with capacity among those that the call has not
   * tried yet.
   */
  prospect(call: InstanceSelectionCriteria, nowMs: number): RetryTargetAvailability {
    let best: RetryTargetAvailability = 'none';
    let isAnyReachable = false;
    let canRestore = false;
    for (const endpoint of this.eligible) {
      const reachable = isReachable(endpoint, nowMs);
      isAnyReachable ||= reachable;
      if (isTried(endpoint, call)) continue;
      if (reachable && this.#hasRoom(endpoint, call)) return 'good';
      if (reachable) best = 'full';
      else if (endpoint.isEjected) canRestore ||= isRestorable(endpoint, nowMs);
      else if (best === 'none') best = 'poor';
    }
    return best === 'none' && canRestore && !isAnyReachable ? 'poor' : best;
  }

  /** Opens the instance's breaker if it is an outlier and the ejection limit allows it. */
  judge(endpoint: UpstreamEndpoint, nowMs: number): void {
    this.#judgeZone(nowMs);

    const { badInARow } = endpoint.recent;
    const isAtThreshold = badInARow >= (this.#ejectAfterFailures ?? Number.POSITIVE_INFINITY);
    if (isAtThreshold && this.#canSpare(endpoint, nowMs)) {
      this.#eject(endpoint, `it reached ejectAfterFailures (${this.#ejectAfterFailures})`, nowMs);
      return;
    }

    if (!isPossibleOutlier(endpoint)) return;
    if (!this.#canSpare(endpoint, nowMs)) {
      this.#restoreIfAllSilent(endpoint, nowMs);
      return;
    }
    const why = ejectionReason(endpoint, this.#peersOf(endpoint, nowMs));
    if (why !== undefined) this.#eject(endpoint, why, nowMs);
  }

  /**
   * Restores an ejected instance if all the others keep timing out, because it may have recovered meanwhile.
   */
  #restoreIfAllSilent(silent: UpstreamEndpoint, nowMs: number): void {
    if (silent.silences < limits.silencesInARow) return;
    const speaks = (other: UpstreamEndpoint): boolean =>
      isReachable(other, nowMs) && other.silences < limits.silencesInARow;
    if (!this.eligible.some(speaks)) this.#restoreAsLastResort(this.#ejected, nowMs);
  }

  #peersOf(endpoint: UpstreamEndpoint, nowMs: number): SuccessAndFailureCounts {
    const peers = this.eligible.filter((other) => other !== endpoint);
    return sumOutcomeCounts(peers, nowMs);
  }

  /**
   * Suspends the preference for the local zone if most calls to it fail. Comparing its instances with each
   * other cannot detect that.
   */
  #judgeZone(nowMs: number): void {
    if (this.#preferred.length === this.#usable.length) return;
    const { good, bad } = sumOutcomeCounts(this.#preferred, nowMs);
    if (bad >= limits.zoneFailuresMin && bad > good) this.#ignoreZoneUntilMs = nowMs + limits.zoneAvoidedMs;
  }

  /** Ejects an instance whose address another service has taken. */
  misdirected(endpoint: UpstreamEndpoint, nowMs: number): void {
    if (this.#canSpare(endpoint, nowMs)) this.#eject(endpoint, 'another service has its address', nowMs);
  }

  /** Applies a probe's result: restores the instance or ejects it for longer. */
  probed(endpoint: UpstreamEndpoint, isGood: boolean, why: string, nowMs: number): void {
    if (isGood) {
      this.#restore(endpoint, 'its probe succeeded', nowMs);
      return;
    }
    const { good, bad } = this.#peersOf(endpoint, nowMs);
    if (bad >= limits.failuresInARow && bad > good) {
      this.#restore(endpoint, 'the others fail as well', nowMs);
      return;
    }
    this.#eject(endpoint, why, nowMs);
  }

  /** Lists why other instances were skipped. Returns undefined, at no cost, while all are healthy. */
  passedOver(
    call: InstanceSelectionCriteria,
    chosen: UpstreamEndpoint,
    nowMs: number,
  ): readonly PassedOver[] | undefined {
    let passed: PassedOver[] | undefined;
    for (const endpoint of this.#skipped) {
      if (endpoint === chosen) continue;
      const why = this.#obstacle(endpoint, call, nowMs);
      if (why === undefined) continue;
      passed ??= [];
      passed.push({ instance: endpoint.instance.id, why });
      if (passed.length === limits.passedOverToldMax) break;
    }
    return passed;
  }

  isFull(endpoint: UpstreamEndpoint): boolean {
    return endpoint.inFlight >= this.#inFlightMax;
  }

  #obstacle(
    endpoint: UpstreamEndpoint,
    call: InstanceSelectionCriteria,
    nowMs: number,
  ): PassedOver['why'] | undefined {
    if (isTried(endpoint, call)) return 'tried';
    if (endpoint.isEjected) return 'ejected';
    if (nowMs < endpoint.avoidUntilMs) return 'avoided';
    return this.#hasRoom(endpoint, call) ? undefined : 'full';
  }

  #chosen(endpoint: UpstreamEndpoint, nowMs: number): UpstreamEndpoint {
    if (endpoint.hasRefused) endpoint.tryAgain(nowMs);
    return endpoint;
  }

  #probedBy({ terms }: InstanceSelectionCriteria, nowMs: number): UpstreamEndpoint | undefined {
    const isRepeatable = mayResendSlowCall(terms);
    for (const endpoint of this.#ejected) {
      if (!endpoint.breaker.takesProbe(isRepeatable, nowMs)) continue;
      if (nowMs < endpoint.avoidUntilMs || this.isFull(endpoint)) continue;
      if (terms.isStream === true) {
        // A stream may be silent for hours, so it cannot serve as a probe. If all calls are streams, the
        // instance is restored without a probe.
        this.#restore(endpoint, 'no call came that could be its probe', nowMs);
        return undefined;
      }
      endpoint.breaker.startProbe();
      this.#report({ type: 'probing', instance: endpoint.instance.id });
      this.chosenBy = 'probe';
      return endpoint;
    }
    return undefined;
  }

  /** The slow path, for when the balancer's first choice is unusable. */
  #search(call: InstanceSelectionCriteria, nowMs: number): UpstreamEndpoint | 'busy' | undefined {
    this.#skipped = this.eligible;
    let left = this.eligible.filter((endpoint) => !isTried(endpoint, call));
    const canReach = (endpoint: UpstreamEndpoint): boolean => isReachable(endpoint, nowMs);
    if (this.#ejected.length > 0 && !this.eligible.some(canReach)) this.#restoreAsLastResort(left, nowMs);
    left = left.filter(({ isEjected }) => !isEjected);
    if (left.length === 0) return undefined;
    const reachable = left.filter(({ avoidUntilMs }) => nowMs >= avoidUntilMs);
    const free = (reachable.length > 0 ? reachable : left).filter((each) => this.#hasRoom(each, call));
    if (free.length === 0) return 'busy';
    if (reachable.length === 0) this.chosenBy = 'last-resort';
    // A retry does not prefer the local zone, because a call that failed there has a better chance in
    // another.
    const isNearGood = call.tried === undefined && nowMs >= this.#ignoreZoneUntilMs;
    const near = isNearGood ? free.filter((endpoint) => this.#preferred.includes(endpoint)) : [];
    return this.#chosen(this.#balancer.pick(near.length > 0 ? near : free, nowMs, call.terms.key), nowMs);
  }

  #hasRoom(endpoint: UpstreamEndpoint, call: InstanceSelectionCriteria): boolean {
    return !countsAsInFlight(call.terms) || !this.isFull(endpoint);
  }

  /**
   * Restores an ejected instance when all other instances refuse connections, because an unreliable instance
   * is better than none.
   */
  #restoreAsLastResort(left: readonly UpstreamEndpoint[], nowMs: number): void {
    const soonest = soonestProbed(left.filter((endpoint) => isRestorable(endpoint, nowMs)));
    if (soonest !== undefined) this.#restore(soonest, 'no other instance responds', nowMs);
  }

  #restoreSurplus(nowMs: number): void {
    while (this.#ejected.length > this.#ejectedMax) {
      const soonest = must(soonestProbed(this.#ejected), 'ejected instance');
      this.#restore(soonest, 'too few instances are left', nowMs);
    }
  }

  #restore(endpoint: UpstreamEndpoint, why: string, nowMs: number): void {
    endpoint.breaker.close(nowMs);
    endpoint.recent.clear();
    endpoint.silences = 0;
    endpoint.warmUp(nowMs);
    this.#partition();
    this.#report({ type: 'restored', instance: endpoint.instance.id, why });
  }

  #eject(endpoint: UpstreamEndpoint, why: string, nowMs: number): void {
    const forMs = endpoint.breaker.open(why, nowMs, this.#prng.fraction());
    this.#partition();
    const { id: instance, host, port } = endpoint.instance;
    this.#report({ type: 'ejected', instance, address: authorityOf({ host, port }), why, forMs });
  }

  get #ejectedMax(): number {
    return Math.floor(this.eligible.length / 2);
  }

  #canSpare(endpoint: UpstreamEndpoint, nowMs: number): boolean {
    if (!this.#ejects) return false;
    if (endpoint.isEjected || this.#ejected.length >= this.#ejectedMax) return false;
    if (!this.eligible.includes(endpoint)) return false;
    return this.eligible.some((other) => other !== endpoint && isReachable(other, nowMs));
  }

  #partition(): void {
    this.#ejected = this.eligible.filter(({ isEjected }) => isEjected);
    this.#usable =
      this.#ejected.length === 0 ? this.eligible : this.eligible.filter(({ isEjected }) => !isEjected);
    // Ring-hash ignores zones, so that callers in all zones map a key to the same instance.
    const isByKey = this.#balance === 'ring-hash';
    this.#preferred = isByKey
      ? this.#usable
      : endpointsInPreferredZone(this.#usable, this.eligible, this.#zone);
  }
}

function isTried({ instance }: UpstreamEndpoint, { tried }: InstanceSelectionCriteria): boolean {
  return tried?.includes(instance.id) === true;
}

/** Whether the instance is neither ejected nor temporarily skipped. */
function isReachable({ isEjected, avoidUntilMs }: UpstreamEndpoint, nowMs: number): boolean {
  return !isEjected && nowMs >= avoidUntilMs;
}

/** Whether only its ejection keeps the instance from being tried. */
function isRestorable({ isEjected, breaker, avoidUntilMs }: UpstreamEndpoint, nowMs: number): boolean {
  return isEjected && !breaker.isProbing && nowMs >= avoidUntilMs;
}

/** Returns the ejected instance whose probe is due first. */
function soonestProbed(ejected: readonly UpstreamEndpoint[]): UpstreamEndpoint | undefined {
  return ejected.toSorted((one, two) => one.breaker.probeAtMs - two.breaker.probeAtMs)[0];
}
