import { type Core, InFlightMap, unreachable } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { CheckResult, LeaderEffect, LeaderEvent } from './leader-events.ts';

type Effects<Token> = readonly LeaderEffect<Token>[];

export interface LeaderDiscoveryOptions {
  /** Interval between leadership checks while the leader is known. */
  readonly checkMs: number;
}

/**
 * Finds the leader of a replicated log, and routes requests to it.
 *
 * Raft elects the leader; this core only discovers it. A replica proves its leadership by serving a
 * linearizable read, which a deposed leader cannot do. The replicas are checked at an interval, so a leader
 * that hangs is abandoned as soon as another has proved itself. A leader that rejects a request or is
 * unreachable is abandoned at once.
 *
 * Invariants:
 * - A request is at one replica at a time, or waits. The leader has at most `atLeaderMax`.
 * - All requests share one search, so a failover costs each at most one more attempt.
 * - Redirects may be stale and form a cycle, so at most `immediateRetriesMax` are followed between two
 *   rounds of checks.
 * @internal
 */
export class LeaderCore<Token> implements Core<LeaderEvent<Token>, LeaderEffect<Token>> {
  readonly #checkMs: number;
  #replicas: readonly string[] = [];
  #leader: string | undefined;
  /** The replica that last proved its leadership, until it is checked again. */
  #confirmed: string | undefined;
  /**
   * Maps each request, in arrival order, to the replica that it was sent to, or to undefined while it waits.
   */
  readonly #requests = new InFlightMap<Token, string | undefined>();
  /** The number of requests in flight at the leader. */
  #atLeader = 0;
  /** Replicas with a check in flight. */
  readonly #queried = new Set<string>();
  #immediateRetries = 0;

  constructor({ checkMs }: LeaderDiscoveryOptions) {
    this.#checkMs = checkMs;
  }

  /** The presumed leader. */
  get leader(): string | undefined {
    return this.#leader;
  }

  step(event: LeaderEvent<Token>): Effects<Token> {
    switch (event.type) {
      case 'replicas':
        return this.#setReplicas(event.replicas);
      case 'request':
        this.#requests.set(event.request, undefined);
        return this.#place(event.request);
      case 'settled':
        return this.#settled(event.request);
      case 'turned-away':
        return this.#onRejected(event.request, event.replica, event.hint);
      case 'checked':
        return this.#queried.delete(event.replica) ? this.#checked(event.replica, event.result) : [];
      case 'woken':
        this.#immediateRetries = 0;
        return [...this.#check(this.#dueForCheck()), this.#wake()];
      default:
        return unreachable(event);
    }
  }

  #setReplicas(replicas: readonly string[]): Effects<Token> {
    const isFirst = this.#replicas.length === 0;
    this.#replicas = replicas;
    for (const replica of this.#queried) {
      if (!replicas.includes(replica)) this.#queried.delete(replica);
    }

    const [preferred] = replicas;
    if (this.#leader !== undefined) return replicas.includes(this.#leader) ? [] : this.#lose();
    if (preferred === undefined) return [];

    // Before any check has been made, the best guess is the replica that Raft prefers as its leader.
    const guess = isFirst ? this.#follow(preferred) : [];
    return [...guess, ...this.#checkAll(), this.#wake()];
  }

  #onRejected(request: Token, replica: string, hint: string | undefined): Effects<Token> {
    // The request was abandoned or sent to another replica in the meantime.
    if (this.#requests.get(request) !== replica) return [];

    this.#requests.set(request, undefined);
    if (replica !== this.#leader) return this.#place(request);

    this.#atLeader -= 1;
    const isUseful = hint !== undefined && hint !== replica && this.#replicas.includes(hint);
    if (!isUseful || this.#immediateRetries >= limits.immediateRetriesMax) return this.#lose();

    this.#immediateRetries += 1;
    return this.#follow(hint);
  }

  #checked(replica: string, result: CheckResult): Effects<Token> {
    const isLeader = replica === this.#leader;
    if (result === 'leads') {
      this.#confirmed = replica;
      return isLeader ? [] : this.#follow(replica);
    }
    return isLeader && result !== 'silent' ? this.#lose() : [];
  }

  #follow(replica: string): Effects<Token> {
    this.#leader = replica;
    this.#atLeader = [...this.#requests.values()].filter((at) => at === replica).length;
    return [{ type: 'report', report: { type: 'found', replica } }, ...this.#placeAll()];
  }

  /**
   * Requests in flight to the old leader may still complete, so they are not aborted until a new leader is
   * known.
   */
  #lose(): Effects<Token> {
    const replica = this.#leader as string;
    this.#leader = undefined;
    const report = { type: 'report', report: { type: 'lost', replica } } as const;

    if (this.#immediateRetries >= limits.immediateRetriesMax) return [report, this.#wake()];
    this.#immediateRetries += 1;
    return [report, ...this.#checkAll(), this.#wake()];
  }

  #settled(request: Token): Effects<Token> {
    const at = this.#requests.get(request);
    this.#requests.delete(request);
    if (at === undefined || at !== this.#leader) return [];

    this.#atLeader -= 1;
    return this.#placeAll();
  }

  /** Sends the waiting requests in arrival order. */
  #placeAll(): Effects<Token> {
    const effects: LeaderEffect<Token>[] = [];
    for (const request of this.#requests.keys()) {
      const areAllAtLeader = this.#atLeader === this.#requests.size;
      if (areAllAtLeader || this.#atLeader >= limits.atLeaderMax) break;
      effects.push(...this.#place(request));
    }
    return effects;
  }

  /** Sends a request to the leader, if it is not there already and there is capacity. */
  #place(request: Token): Effects<Token> {
    const replica = this.#leader;
    if (replica === undefined || this.#requests.get(request) === replica) return [];
    if (this.#atLeader >= limits.atLeaderMax) return [];

    this.#requests.set(request, replica);
    this.#atLeader += 1;
    return [{ type: 'send', request, replica }];
  }

  /** An idle client leaves the followers alone for as long as the leader passes each check in time. */
  #dueForCheck(): readonly string[] {
    const leader = this.#leader;
    const isConfirmed = leader !== undefined && leader === this.#confirmed;
    return isConfirmed && this.#requests.size === 0 ? [leader] : this.#replicas;
  }

  #checkAll(): Effects<Token> {
    return this.#check(this.#replicas);
  }

  #check(replicas: readonly string[]): Effects<Token> {
    this.#confirmed = undefined;
    const queried = replicas.filter((replica) => !this.#queried.has(replica));
    for (const replica of queried) this.#queried.add(replica);
    return queried.map((replica) => ({ type: 'check', replica }));
  }

  #wake(): LeaderEffect<Token> {
    const afterMs = this.#leader === undefined ? Math.min(limits.searchMs, this.#checkMs) : this.#checkMs;
    return { type: 'wake', afterMs };
  }
}
