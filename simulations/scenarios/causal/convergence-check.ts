import type { StoreResult } from 'holdfast/causal-store';
import type { CausalHistory, CausalSession } from 'holdfast/checkers';
import type { Simulation } from 'holdfast/simulator';
import type { SimulatedCausalReplica } from './replica.ts';

/** Longer than it takes to exchange everything after a partition, and to retry writes to a full disk. */
const quietMs = 6_000;

/** A request must get its expected response within this time. */
const patienceMs = 3_000;
/** The timeout with small buffers, where replicas resend dropped records only after some seconds. */
const patienceOfSmallMs = 15_000;
const againMs = 100;

export interface ConvergenceCheckOptions {
  readonly simulation: Simulation;
  readonly replicas: readonly SimulatedCausalReplica[];
  readonly history: CausalHistory;
  /** With small buffers, replicas may lag or be about to take a snapshot, so a request is repeated. */
  readonly areBuffersSmall: boolean;
  readonly onBroken: (what: string) => void;
}

const key = 'after';

type Success = Extract<StoreResult, { readonly token: string }>;

/**
 * Checks the store after all faults are healed and it has settled. Each replica accepts a write that all
 * replicas store durably, and every other replica must serve it at once. Finally the write is deleted
 * everywhere.
 */
export class ConvergenceCheck {
  readonly #options: ConvergenceCheckOptions;
  #phase: 'new' | 'quiet' | 'ready' | 'asking' | 'over' = 'new';
  #token = '';
  /** The latest time at which a link can still be stalled. */
  #stalledUntilMs = 0;

  constructor(options: ConvergenceCheckOptions) {
    this.#options = options;
  }

  /** Healing does not release the packets that a clog already holds, and later ones queue behind them. */
  onHealing(): void {
    const { nowMs, profile } = this.#options.simulation;
    const { clogEveryMs, clogMsMax } = profile.schedule;
    if (clogEveryMs > 0) this.#stalledUntilMs = nowMs + clogMsMax;
  }

  /** Advances the check. Returns what it is still waiting for, or undefined when it is complete. */
  lacking(): string | undefined {
    const { simulation } = this.#options;
    if (this.#phase === 'new' && simulation.nowMs >= this.#stalledUntilMs) {
      this.#phase = 'quiet';
      simulation.after(quietMs, () => {
        this.#phase = 'ready';
      });
    } else if (this.#phase === 'ready') {
      this.#phase = 'asking';
      this.#writeAt(0);
    }
    return this.#phase === 'over' ? undefined : `the aftermath is ${this.#phase}`;
  }

  #writeAt(index: number): void {
    const { replicas } = this.#options;
    const replica = replicas[index];
    const copies = replicas.length;
    if (replica === undefined) {
      const [first] = replicas as [SimulatedCausalReplica];
      this.#ask(
        first,
        'delete',
        (done) => first.store?.delete({ key, token: this.#token, copies }, done),
        () => {
          this.#session.delete(key, 'deleted after');
          this.#readAt(0, undefined, () => {
            this.#phase = 'over';
          });
        },
      );
      return;
    }
    const value = `after ${replica.name}`;
    const put = { key, value: JSON.stringify(value), token: this.#token, copies };
    this.#ask(
      replica,
      'put',
      (done) => replica.store?.put(put, done),
      () => {
        this.#session.put(key, value);
        this.#readAt(0, value, () => this.#writeAt(index + 1));
      },
    );
  }

  #readAt(index: number, value: string | undefined, done: () => void): void {
    const replica = this.#options.replicas[index];
    if (replica === undefined) {
      done();
      return;
    }
    const get = (done: (result: StoreResult) => void) =>
      replica.store?.get({ key, token: this.#token }, done);
    this.#ask(replica, 'get', get, (result) => {
      const found = result.kind === 'found' ? (JSON.parse(result.value) as string) : undefined;
      if (found === undefined) this.#session.absent(key);
      else this.#session.get(key, found);
      if (found === value) this.#readAt(index + 1, value, done);
      else this.#failed(replica, 'get', result);
    });
  }

  #ask(
    replica: SimulatedCausalReplica,
    what: string,
    ask: (done: (result: StoreResult) => void) => void,
    then: (result: Success) => void,
  ): void {
    const { simulation, areBuffersSmall } = this.#options;
    let last: StoreResult | undefined;
    const late = simulation.after(areBuffersSmall ? patienceOfSmallMs : patienceMs, () =>
      this.#failed(replica, what, last),
    );
    const answered = (result: StoreResult): void => {
      last = result;
      const isConfirmed = !('isReplicated' in result) || result.isReplicated || areBuffersSmall;
      if ('token' in result && isConfirmed) {
        late.cancel();
        this.#token = result.token;
        simulation.after(simulation.prng.fraction() * 2, () => then(result));
      } else if (result.kind === 'uncovered' && areBuffersSmall) {
        simulation.after(againMs, () => ask(answered));
      } else {
        this.#failed(replica, what, result);
      }
    };
    ask(answered);
  }

  get #session(): CausalSession {
    return this.#options.history.session(key);
  }

  #failed(replica: SimulatedCausalReplica, what: string, result: StoreResult | undefined): void {
    const resultText = result === undefined ? 'nothing' : JSON.stringify(result);
    this.#options.onBroken(
      `${replica.name} must respond after healing, but returned ${resultText} to a ${what}`,
    );
  }
}
