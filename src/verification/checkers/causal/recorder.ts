import { HoldfastError } from '../../../foundation/std/index.ts';
import { IntList, NameInterner, noOperationIndex } from './ints.ts';
import { limits } from './limits.ts';
import { isRead, type OperationCode } from './operation.ts';

/** A value, or the id of a delete. Each is written at most once in a history, whatever the key. */
export type Mark = string | number;

/** The operations in the order they were added, stored as one integer array for each field. */
export interface ColumnarOperationHistory {
  /** Sessions are numbered upwards from 0, and final states downwards from -1. */
  readonly session: Int32Array;
  readonly code: Int32Array;
  readonly key: Int32Array;
  readonly mark: Int32Array;
  /** For each value or delete id (a `Mark`), the operation that writes it, or `noOperationIndex`. */
  readonly writer: Int32Array;
  readonly keys: NameInterner<string>;
  readonly marks: NameInterner<Mark>;
}

export class OperationHistoryRecorder {
  readonly #keys = new NameInterner<string>();
  readonly #marks = new NameInterner<Mark>();
  readonly #writer = new IntList();
  readonly #session = new IntList();
  readonly #code = new IntList();
  readonly #key = new IntList();
  readonly #mark = new IntList();

  get count(): number {
    return this.#code.length;
  }

  add(session: number, kind: OperationCode, key: string, mark: Mark | undefined): void {
    if (this.count === limits.operationsMax) {
      throw new HoldfastError('resource_exhausted', `A history has at most ${this.count} operations.`);
    }

    const number = mark === undefined ? noOperationIndex : this.#marks.numberOf(mark);
    if (number === this.#writer.length) this.#writer.push(noOperationIndex);
    if (number !== noOperationIndex && !isRead(kind)) {
      if (this.#writer.at(number) !== noOperationIndex) {
        throw new HoldfastError('invalid_argument', `"${mark}" is written twice: give each write its own.`);
      }
      this.#writer.set(number, this.count);
    }

    this.#session.push(session);
    this.#code.push(kind);
    this.#key.push(this.#keys.numberOf(key));
    this.#mark.push(number);
  }

  columns(): ColumnarOperationHistory {
    return {
      session: this.#session.view(),
      code: this.#code.view(),
      key: this.#key.view(),
      mark: this.#mark.view(),
      writer: this.#writer.view(),
      keys: this.#keys,
      marks: this.#marks,
    };
  }
}
