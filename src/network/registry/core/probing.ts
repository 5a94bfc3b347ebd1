import { type Core, doublingMs, Prng, unreachable } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type {
  ProbeOutcome,
  ProbesHeld,
  ProbingEffect,
  ProbingEvent,
  ProbingReport,
} from './probing-events.ts';
import { MassExpiryGuard } from './self-preservation.ts';

interface Probed {
  readonly id: string;
  listed: boolean;
  /** Consecutive failures. */
  failures: number;
  /** When the first of the consecutive failures occurred. */
  failingSinceMs: number;
  /** The reason for the latest failure. */
  why: string;
  /** When the next probe is due, or the one in flight times out. */
  dueMs: number;
  /** The probe in flight. */
  probe: number | undefined;
}

/**
 * Schedules health probes for instances that hold no lease. Two consecutive failures unlist an instance, and
 * one success lists it again; a failing instance is probed with backoff.
 *
 * If most instances fail together, self-preservation suspends unlisting, as with leases. A first failure
 * counts towards that, or the earliest instances would be unlisted before the pattern shows.
 *
 * Invariants: an instance has one probe in flight, and all have `limits.probesUnderWayMax`; a probe ends
 * within `limits.probeTimeoutMs`; the most overdue goes first; nothing is reported after `removed` or
 * `forget`; a late response changes nothing; the last allowed failure unlists or holds in the same step.
 * @internal
 */
export class ProbingCore implements Core<ProbingEvent, ProbingEffect> {
  readonly #prng: Prng;
  readonly #probed = new Map<string, Probed>();
  readonly #hold = new MassExpiryGuard();
  #lastProbe = 0;
  #inFlight = 0;
  #wakeMs: number | undefined;
  #effects: ProbingEffect[] = [];

  /**
   * `seed` spreads the probes, so that instances that registered together are not probed together for ever.
   */
  constructor(options: { readonly seed: number }) {
    this.#prng = new Prng(options.seed);
  }

  get size(): number {
    return this.#probed.size;
  }

  isListed(id: string): boolean {
    return this.#probed.get(id)?.listed === true;
  }

  heldAt(nowMs: number): ProbesHeld | undefined {
    return this.#hold.at(nowMs);
  }

  step(event: ProbingEvent): readonly ProbingEffect[] {
    this.#effects = [];
    switch (event.type) {
      case 'enrolled':
        this.#enrol(event.id, event.nowMs, event.listed);
        break;
      case 'removed':
        this.#remove(event.id);
        break;
      case 'probed':
        this.#onProbed(event.id, event.probe, event.outcome, event.nowMs);
        break;
      case 'woken':
        this.#wakeMs = undefined;
        this.#expire(event.nowMs);
        break;
      default:
        unreachable(event);
    }
    this.#unlistDue(event.nowMs);
    this.#startDue(event.nowMs);
    this.#planWake();
    return this.#effects;
  }

  #enrol(id: string, nowMs: number, listed: boolean): void {
    this.#remove(id);
    const fresh = { failures: 0, failingSinceMs: nowMs, why: '', dueMs: nowMs, probe: undefined };
    this.#probed.set(id, { id, listed, ...fresh });
  }

  #remove(id: string): void {
    const probed = this.#probed.get(id);
    if (probed === undefined) return;
    this.#cancel(probed);
    this.#probed.delete(id);
  }

  #cancel(probed: Probed): void {
    if (probed.probe === undefined) return;
    this.#effects.push({ type: 'cancel', id: probed.id, probe: probed.probe });
    this.#ended(probed);
  }

  #ended(probed: Probed): void {
    probed.probe = undefined;
    this.#inFlight -= 1;
  }

  #onProbed(id: string, probe: number, outcome: ProbeOutcome, nowMs: number): void {
    const probed = this.#probed.get(id);
    if (probed?.probe !== probe) return;
    this.#ended(probed);
    if (outcome.ok) this.#succeeded(probed, nowMs);
    else this.#failed(probed, outcome.why, nowMs);
  }

  #expire(nowMs: number): void {
    for (const probed of this.#probed.values()) {
      if (probed.probe === undefined || probed.dueMs > nowMs) continue;
      this.#cancel(probed);
      this.#failed(probed, `it did not respond within ${limits.probeTimeoutMs} ms`, nowMs);
    }
  }

  #succeeded(probed: Probed, nowMs: number): void {
    probed.listed = true;
    probed.failures = 0;
    probed.dueMs = nowMs + this.#spread(limits.probeIntervalMs);
    this.#effects.push({ type: 'put', id: probed.id });
  }

  #failed(probed: Probed, why: string, nowMs: number): void {
    const { id } = probed;
    if (probed.failures === 0) probed.failingSinceMs = nowMs;
    probed.failures += 1;
    probed.why = why;
    const failingMs = nowMs - probed.failingSinceMs;
    if (failingMs >= limits.probeForgetMs) {
      if (probed.listed) this.#unlist(probed);
      this.#probed.delete(id);
      this.#effects.push({ type: 'forget', id, failingMs, why });
      return;
    }
    // During self-preservation, failing instances are probed without backoff, so that their recovery is
    // noticed.
    const isHeld = this.#hold.untilMs !== undefined && probed.listed;
    if (isHeld) this.#effects.push({ type: 'keep', id });
    const doubledMs = doublingMs(limits.probeBackoffMinMs, probed.failures - 1, limits.probeBackoffMaxMs);
    const waitMs = isHeld ? limits.probeIntervalMs : doubledMs;
    probed.dueMs = nowMs + this.#spread(waitMs);
  }

  #unlistDue(nowMs: number): void {
    const listed = [...this.#probed.values()].filter((probed) => probed.listed);
    const failing = listed.filter(({ failures }) => failures > 0);
    const due = failing.filter(({ failures }) => failures >= limits.probeFailuresMax);
    const sighting = { due: due.length, failing: failing.length, total: listed.length };
    const verdict = this.#hold.judge(sighting, nowMs);
    if (verdict === 'begun') this.#held(failing, listed.length);
    if (verdict === 'begun' || verdict === 'held') return;
    if (verdict === 'released') {
      this.#report({ type: 'probes-released', failing: failing.length, total: listed.length });
    }
    for (const probed of due) this.#unlist(probed);
  }

  #unlist(probed: Probed): void {
    const { id, failures, why } = probed;
    probed.listed = false;
    this.#effects.push({ type: 'unlist', id, failures, why });
  }

  #held(failing: readonly Probed[], total: number): void {
    const holdMs = limits.massExpiryHoldMs;
    this.#report({ type: 'probes-held', failing: failing.length, total, holdMs });
    // Renew the failing instances' leases now. They were last renewed before the failures, and must last
    // until self-preservation ends.
    for (const { id } of failing) this.#effects.push({ type: 'keep', id });
  }

  #report(report: ProbingReport): void {
    this.#effects.push({ type: 'report', report });
  }

  #spread(ms: number): number {
    return ms * (1 - limits.probeSpread * this.#prng.fraction());
  }

  #startDue(nowMs: number): void {
    if (this.#inFlight >= limits.probesUnderWayMax) return;
    const due = [...this.#probed.values()].filter(
      ({ probe, dueMs }) => probe === undefined && dueMs <= nowMs,
    );
    due.sort((left, right) => left.dueMs - right.dueMs);
    for (const probed of due.slice(0, limits.probesUnderWayMax - this.#inFlight)) {
      const probe = ++this.#lastProbe;
      this.#inFlight += 1;
      probed.probe = probe;
      probed.dueMs = nowMs + limits.probeTimeoutMs;
      this.#effects.push({ type: 'probe', id: probed.id, probe });
    }
  }

  /** While all probe slots are taken, a due probe waits for a slot, not for a timer. */
  #planWake(): void {
    const isFull = this.#inFlight >= limits.probesUnderWayMax;
    let nextMs = this.#hold.untilMs ?? Number.POSITIVE_INFINITY;
    for (const { probe, dueMs } of this.#probed.values()) {
      if (dueMs < nextMs && (probe !== undefined || !isFull)) nextMs = dueMs;
    }
    const atMs = Number.isFinite(nextMs) ? nextMs : undefined;
    if (atMs === this.#wakeMs) return;
    this.#wakeMs = atMs;
    this.#effects.push({ type: 'wake', atMs });
  }
}
