import type { InstanceState } from '../../../network/calls/index.ts';

/** The state that an instance reports: that of its lifecycle, unless a part of it is not ready. */
export class ReportedInstanceState {
  readonly #onChange: () => void;
  #lifecycle: InstanceState = 'starting';
  #notReadyReason: string | undefined;
  #isListed = false;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get current(): InstanceState {
    return this.#lifecycle === 'ready' ? this.onceStarted : this.#lifecycle;
  }

  /** The state that the instance has, or will have, when its start is complete. */
  get onceStarted(): InstanceState {
    return this.#notReadyReason === undefined ? 'ready' : 'starting';
  }

  get notReadyReason(): string | undefined {
    return this.#notReadyReason;
  }

  /** Whether a registry has listed the instance. */
  get isListed(): boolean {
    return this.#isListed;
  }

  set(lifecycle: InstanceState): void {
    this.#lifecycle = lifecycle;
    this.#onChange();
  }

  setNotReady(reason: string | undefined): void {
    const before = this.current;
    this.#notReadyReason = reason;
    if (this.current !== before) this.#onChange();
  }

  setListed(): void {
    if (this.#isListed) return;
    this.#isListed = true;
    if (this.current === 'ready') this.#onChange();
  }
}
