import type { Host, Timer } from '../../../foundation/host/index.ts';
import { drive } from '../../../foundation/std/index.ts';
import {
  type ProbesHeld,
  ProbingCore,
  type ProbingEffect,
  type ProbingEvent,
} from '../../../network/registry/index.ts';
import { sendHealthProbe } from './probe.ts';

/** The effects of the probing state machine that concern the listing of instances. */
export type HealthProbeEffect = Exclude<ProbingEffect, { readonly type: 'probe' | 'cancel' | 'wake' }>;

interface Target {
  readonly host: string;
  readonly port: number;
}

/** Drives the probing state machine: sends its health probes and runs its single timer. */
export class HealthProbeDriver {
  readonly #host: Host;
  readonly #onResult: (result: HealthProbeEffect) => void;
  readonly #core: ProbingCore;
  readonly #step: (event: ProbingEvent) => void;
  readonly #targets = new Map<string, Target>();
  readonly #inFlight = new Map<number, () => void>();
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(host: Host, onResult: (result: HealthProbeEffect) => void) {
    this.#host = host;
    this.#onResult = onResult;
    this.#core = new ProbingCore({ seed: host.random.u32() });
    this.#step = drive(this.#core, (effect) => this.#run(effect));
  }

  start(id: string, target: Target, listed: boolean): void {
    if (this.#isClosed) return;
    this.#targets.set(id, target);
    this.#step({ type: 'enrolled', id, nowMs: this.#nowMs(), listed });
  }

  stop(id: string): void {
    this.#step({ type: 'removed', id, nowMs: this.#nowMs() });
    this.#targets.delete(id);
  }

  isListed(id: string): boolean {
    return this.#core.isListed(id);
  }

  get held(): ProbesHeld | undefined {
    return this.#core.heldAt(this.#nowMs());
  }

  /** Nothing is probed after this. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const cancel of this.#inFlight.values()) cancel();
    this.#inFlight.clear();
  }

  #run(effect: ProbingEffect): void {
    if (this.#isClosed) return;
    switch (effect.type) {
      case 'probe':
        this.#probe(effect.id, effect.probe);
        return;
      case 'cancel':
        this.#inFlight.get(effect.probe)?.();
        this.#inFlight.delete(effect.probe);
        return;
      case 'wake':
        this.#wakeAt(effect.atMs);
        return;
      default:
        if (effect.type === 'forget') this.#targets.delete(effect.id);
        this.#onResult(effect);
    }
  }

  #probe(id: string, number: number): void {
    const target = this.#targets.get(id);
    if (target === undefined) return;
    const cancel = sendHealthProbe(target, (outcome) => {
      this.#inFlight.delete(number);
      if (this.#isClosed) return;
      this.#step({ type: 'probed', id, probe: number, nowMs: this.#nowMs(), outcome });
    });
    this.#inFlight.set(number, cancel);
  }

  #wakeAt(atMs: number | undefined): void {
    this.#timer?.cancel();
    if (atMs === undefined) return;
    const { clock } = this.#host;
    this.#timer = clock.setTimer(atMs - clock.nowMs(), () =>
      this.#step({ type: 'woken', nowMs: this.#nowMs() }),
    );
  }

  #nowMs(): number {
    return this.#host.clock.nowMs();
  }
}
