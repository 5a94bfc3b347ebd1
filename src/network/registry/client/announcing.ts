import { alignedPeriodMs, type Host, type Timer } from '../../../foundation/host/index.ts';
import { drive, type Observe, unreachable } from '../../../foundation/std/index.ts';
import type { Instance } from '../../calls/index.ts';
import { AnnouncerCore } from '../core/announcer.ts';
import type { AnnouncerEffect, AnnouncerEvent, RegistrationResponse } from '../core/announcer-events.ts';
import type { Sequence } from '../core/sequence.ts';
import type { RegistryEvent } from '../events.ts';
import type { RegistryTransport } from './transport.ts';

export interface AnnouncerDriverOptions {
  readonly host: Host;
  readonly transport: RegistryTransport;
  readonly registry: string;
  readonly service: string;
  /** The counter that numbers this instance's registration requests, shared across all registries. */
  readonly sequence: Sequence;
  readonly leaseMs: number | undefined;
  readonly observe: Observe<RegistryEvent>;
}

/** Drives the `AnnouncerCore` that keeps one instance registered with one registry. */
export class AnnouncerDriver {
  readonly #options: AnnouncerDriverOptions;
  readonly #core: AnnouncerCore;
  readonly #step: (event: AnnouncerEvent) => void;
  #timer: Timer | undefined;
  #giveUp: (() => void) | undefined;
  #withdrawn: ((confirmed: boolean) => void) | undefined;

  constructor(options: AnnouncerDriverOptions) {
    this.#options = options;
    const { registry, service, sequence } = options;
    this.#core = new AnnouncerCore({ registry, service, sequence });
    this.#step = drive(this.#core, (effect) => this.#run(effect));
  }

  announce(instance: Instance): void {
    this.#step({ type: 'announce', nowMs: this.#options.host.clock.nowMs(), instance });
  }

  /** `done` is called once, within `limits.withdrawMs`. */
  withdraw(done: (confirmed: boolean) => void): void {
    this.#withdrawn = done;
    this.#step({ type: 'withdraw', nowMs: this.#options.host.clock.nowMs() });
  }

  /** Stops at once without deregistering. The registry drops the instance when its lease expires. */
  close(): void {
    this.#timer?.cancel();
    this.#giveUp?.();
  }

  #run(effect: AnnouncerEffect): void {
    const { transport, registry, service, leaseMs, observe } = this.#options;
    switch (effect.type) {
      case 'put': {
        const { attempt, instance, sequence } = effect;
        const request = { service, instance, leaseMs, sequence };
        this.#giveUp = transport.put(registry, request, (response) => this.#onResponse(attempt, response));
        return;
      }
      case 'delete': {
        const { id, incarnation } = effect.instance;
        const done = (response: RegistrationResponse) => this.#onResponse(effect.attempt, response);
        this.#giveUp = transport.remove(registry, { service, id, incarnation }, done);
        return;
      }
      case 'cancel':
        this.#giveUp?.();
        return;
      case 'wake':
        this.#wake(effect.atMs);
        return;
      case 'withdrawn':
        this.#withdrawn?.(effect.confirmed);
        return;
      case 'report':
        observe(effect.report);
        return;
      default:
        unreachable(effect);
    }
  }

  #onResponse(attempt: number, answer: RegistrationResponse): void {
    const { clock, random } = this.#options.host;
    this.#step({ type: 'answered', attempt, nowMs: clock.nowMs(), random: random.fraction(), answer });
  }

  #wake(atMs: number | undefined): void {
    const { clock, random } = this.#options.host;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (atMs === undefined) return;

    const remainingMs = Math.max(0, atMs - clock.nowMs());
    const delayMs = this.#core.awaitsRenewal ? alignedPeriodMs(clock, remainingMs) : remainingMs;
    this.#timer = clock.setTimer(delayMs, () =>
      this.#step({ type: 'woken', nowMs: clock.nowMs(), random: random.fraction() }),
    );
  }
}
