import { operationCodes } from './operation.ts';
import type { Mark, OperationHistoryRecorder } from './recorder.ts';

/** A write whose response was lost is `unknown`: it may take effect at any time, or never. */
export type Outcome = 'acknowledged' | 'unknown';

/** One client's operations in order: each begins after the previous one has completed or timed out. */
export class CausalSession implements FinalState {
  readonly #recorder: OperationHistoryRecorder;
  readonly #number: number;

  constructor(recorder: OperationHistoryRecorder, number: number) {
    this.#recorder = recorder;
    this.#number = number;
  }

  put(key: string, value: Mark, outcome: Outcome = 'acknowledged'): this {
    this.#recorder.add(
      this.#number,
      outcome === 'unknown' ? operationCodes.unknownPut : operationCodes.put,
      key,
      value,
    );
    return this;
  }

  delete(key: string, id?: Mark, outcome: Outcome = 'acknowledged'): this {
    this.#recorder.add(
      this.#number,
      outcome === 'unknown' ? operationCodes.unknownDelete : operationCodes.delete,
      key,
      id,
    );
    return this;
  }

  get(key: string, value: Mark): this {
    this.#recorder.add(this.#number, operationCodes.get, key, value);
    return this;
  }

  /** Records a read that found nothing. `by` is the id of the delete that it saw, if known. */
  absent(key: string, by?: Mark): this {
    this.#recorder.add(this.#number, operationCodes.absent, key, by);
    return this;
  }
}

/** A replica's final state. Keys that are not named are not compared. */
export interface FinalState {
  get(key: string, value: Mark): this;
  absent(key: string, by?: Mark): this;
}
