import { type Core, unreachable } from '../../../foundation/std/index.ts';
import type { Instance } from '../../calls/index.ts';
import type { AnnouncerReport } from '../events.ts';
import { sameInstance } from '../instance.ts';
import { limits } from '../limits.ts';
import type { AnnouncerEffect, AnnouncerEvent, RegistrationResponse } from './announcer-events.ts';
import { backoffMs } from './backoff.ts';
import type { Sequence } from './sequence.ts';

type Standing = 'new' | 'listed' | 'failing' | 'key-refused' | 'fenced' | 'rejected';

const wrongKey = 'start this process with CLUSTER_KEY=$(cat .holdfast/cluster.key)';

/**
 * Keeps one instance registered at one registry. Registration and renewal are the same request, so a registry
 * that has restarted learns of the instance at the next renewal. Each registry has its own announcer, so a
 * watcher may use any of them. The announcers share a sequence, because the registries may share a store.
 *
 * Invariants: one request is in flight at a time, with an increasing sequence number, so the registry ends up
 * with the latest state; a change is sent as soon as the request in flight ends; nothing is sent after
 * `withdrawn`; a withdrawal ends within `limits.withdrawMs`.
 * @internal
 */
export class AnnouncerCore implements Core<AnnouncerEvent, AnnouncerEffect> {
  readonly #registry: string;
  readonly #service: string;
  readonly #sequence: Sequence;
  #instance: Instance | undefined;
  #sent: Instance | undefined;
  #attempt = 0;
  #sending = false;
  #phase: 'announcing' | 'withdrawing' | 'gone' = 'announcing';
  #standing: Standing = 'new';
  #everListed = false;
  #failures = 0;
  /** The deadline of the request in flight, or the time of the next request. */
  #dueMs: number | undefined;
  #giveUpMs = Number.POSITIVE_INFINITY;
  #wakeMs: number | undefined;
  #effects: AnnouncerEffect[] = [];

  constructor(options: {
    readonly registry: string;
    readonly service: string;
    /** The counter that numbers this instance's registration requests, shared across all registries. */
    readonly sequence: Sequence;
  }) {
    this.#registry = options.registry;
    this.#service = options.service;
    this.#sequence = options.sequence;
  }

  /** The status of the registration with this registry. */
  get standing(): Standing {
    return this.#standing;
  }

  /** Whether the next `woken` is for a regular renewal, which may come early. */
  get awaitsRenewal(): boolean {
    return this.#phase === 'announcing' && this.#standing === 'listed' && !this.#sending;
  }

  step(event: AnnouncerEvent): readonly AnnouncerEffect[] {
    this.#effects = [];
    if (this.#phase === 'gone') return this.#effects;
    switch (event.type) {
      case 'announce':
        this.#announce(event.instance, event.nowMs);
        break;
      case 'withdraw':
        if (this.#phase === 'announcing') this.#withdraw(event.nowMs);
        break;
      case 'answered':
        if (!this.#sending || event.attempt !== this.#attempt) break;
        this.#sending = false;
        this.#onResponse(event.answer, event.nowMs, event.random);
        break;
      case 'woken':
        this.#allowForPause(event.nowMs);
        this.#wakeMs = undefined;
        this.#woken(event.nowMs, event.random);
        break;
      default:
        unreachable(event);
    }
    this.#planWake();
    return this.#effects;
  }

  #announce(instance: Instance, nowMs: number): void {
    if (this.#phase !== 'announcing') return;
    this.#instance = instance;
    if (!this.#sending && this.#changed()) this.#send(nowMs);
  }

  #changed(): boolean {
    return (
      this.#instance !== undefined &&
      (this.#sent === undefined || !sameInstance(this.#sent, this.#instance))
    );
  }

  #withdraw(nowMs: number): void {
    this.#phase = 'withdrawing';
    this.#giveUpMs = nowMs + limits.withdrawMs;
    this.#failures = 0;
    if (this.#sending) this.#effects.push({ type: 'cancel', attempt: this.#attempt });
    if (this.#sent === undefined) this.#end(true);
    else this.#send(nowMs);
  }

  #send(nowMs: number): void {
    if (this.#instance === undefined) return;
    const instance = this.#instance;
    this.#attempt += 1;
    this.#sending = true;
    this.#dueMs = nowMs + limits.requestTimeoutMs;
    const attempt = this.#attempt;
    if (this.#phase === 'withdrawing') {
      this.#effects.push({ type: 'delete', attempt, instance });
      return;
    }
    this.#sent = instance;
    this.#effects.push({ type: 'put', attempt, instance, sequence: this.#sequence.next() });
  }

  #onResponse(response: RegistrationResponse, nowMs: number, random: number): void {
    if (this.#phase === 'withdrawing') {
      if (response.result === 'failed') this.#retry(nowMs, random);
      else this.#end(response.result === 'removed' || response.result === 'fenced');
      return;
    }
    this.#judge(response);
    if (response.result === 'failed') {
      this.#retry(nowMs, random);
      return;
    }
    this.#failures = 0;
    const waitMs =
      response.result === 'listed'
        ? Math.min(response.leaseMs / 3, limits.renewMsMax)
        : limits.refusedRetryMs / 2 + (limits.refusedRetryMs / 2) * random;
    this.#dueMs = nowMs + waitMs;
    if (this.#changed()) this.#send(nowMs);
  }

  #retry(nowMs: number, random: number): void {
    this.#failures += 1;
    this.#dueMs = nowMs + backoffMs(this.#failures, random);
  }

  /**
   * If the timer fired late, this process was paused. The timeout is then extended, so that a response that
   * has already arrived can be read.
   */
  #allowForPause(nowMs: number): void {
    if (this.#wakeMs === undefined || nowMs - this.#wakeMs <= limits.lateWakeMs) return;
    if (this.#sending && this.#dueMs !== undefined) this.#dueMs = nowMs + limits.requestTimeoutMs;
  }

  #woken(nowMs: number, random: number): void {
    if (nowMs >= this.#giveUpMs) {
      if (this.#sending) this.#effects.push({ type: 'cancel', attempt: this.#attempt });
      this.#end(false);
      return;
    }
    const isDue = this.#dueMs !== undefined && nowMs >= this.#dueMs;
    if (!isDue && !this.awaitsRenewal) return;
    if (!this.#sending) {
      this.#send(nowMs);
      return;
    }
    this.#sending = false;
    this.#effects.push({ type: 'cancel', attempt: this.#attempt });
    this.#onResponse({ result: 'failed', why: 'it did not respond in time' }, nowMs, random);
  }

  #end(confirmed: boolean): void {
    this.#phase = 'gone';
    this.#sending = false;
    this.#dueMs = undefined;
    this.#giveUpMs = Number.POSITIVE_INFINITY;
    this.#report({ type: 'withdrawn', ...this.#reportFields(), confirmed });
    this.#effects.push({ type: 'withdrawn', confirmed });
  }

  /** Reports each change of the registration status once. */
  #judge(response: RegistrationResponse): void {
    const before = this.#standing;
    switch (response.result) {
      case 'listed':
        this.#standing = 'listed';
        if (before !== 'listed') {
          this.#report({ type: 'registered', ...this.#reportFields(), again: this.#everListed });
        }
        this.#everListed = true;
        return;
      case 'key-refused':
        this.#standing = 'key-refused';
        if (before === 'key-refused') return;
        this.#report({ type: 'key-refused', registry: this.#registry, why: wrongKey });
        return;
      case 'fenced':
        this.#standing = 'fenced';
        if (before !== 'fenced')
          this.#report({ type: 'superseded', ...this.#reportFields(), why: response.why });
        return;
      case 'rejected':
      case 'failed':
      case 'removed':
        this.#reportFailure(response);
        return;
      default:
        unreachable(response);
    }
  }

  #reportFailure(
    response: Extract<RegistrationResponse, { result: 'rejected' | 'failed' | 'removed' }>,
  ): void {
    const standing = response.result === 'rejected' ? 'rejected' : 'failing';
    // The statuses `key-refused` and `fenced` are more specific, so a later generic failure does not replace
    // them.
    if (this.#standing === standing || this.#standing === 'key-refused' || this.#standing === 'fenced')
      return;
    this.#standing = standing;
    const why = response.result === 'removed' ? 'it sent an unexpected response' : response.why;
    this.#report({ type: 'announce-failed', ...this.#reportFields(), why });
  }

  #reportFields(): { readonly registry: string; readonly service: string; readonly id: string } {
    return { registry: this.#registry, service: this.#service, id: this.#instance?.id ?? '' };
  }

  #planWake(): void {
    const nextMs = Math.min(this.#dueMs ?? Number.POSITIVE_INFINITY, this.#giveUpMs);
    const atMs = Number.isFinite(nextMs) ? nextMs : undefined;
    if (atMs === this.#wakeMs) return;
    this.#wakeMs = atMs;
    this.#effects.push({ type: 'wake', atMs });
  }

  #report(report: AnnouncerReport): void {
    this.#effects.push({ type: 'report', report });
  }
}
