import { tooLargeError } from '../errors.ts';
import { limits } from '../limits.ts';

/**
 * Limits the expanded size of one request. The body size is not enough, because a scope or a metric name is
 * sent once but stored with every record. Decoders charge the budget as they go, including for records that
 * they then reject. Both methods throw `out_of_range` at the limit.
 */
export class DecodedSizeBudget {
  chars = 0;
  #records = 0;

  addRecords(count: number): void {
    this.#records += count;
    if (this.#records > limits.recordsMax) {
      throw tooLargeError(`it may have ${limits.recordsMax} records, spans or points`);
    }
  }

  addChars(count: number): void {
    this.chars += count;
    if (this.chars > limits.expandedCharsMax) {
      const what = 'with scopes, metric names and histogram buckets written out for each record';
      throw tooLargeError(`${what} it may have ${limits.expandedCharsMax} characters`);
    }
  }
}
