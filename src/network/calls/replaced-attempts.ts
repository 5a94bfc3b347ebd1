import { limits } from './limits.ts';

/**
 * @internal A caller sends PUT to this path, followed by an attempt's span id, to report that another attempt
 * of the same call has succeeded.
 */
export const replacedAttemptsPath = '/_holdfast/replaced';

/**
 * @internal The attempts at one instance whose callers have got a success from another attempt. A notice may
 * arrive before its request, so the latest ones are kept whether or not their requests are running.
 */
export class ReplacedAttempts {
  readonly #spanIds = new Set<string>();

  get isEmpty(): boolean {
    return this.#spanIds.size === 0;
  }

  add(spanId: string): void {
    this.#spanIds.add(spanId);
    if (this.#spanIds.size <= limits.replacedAttemptsMax) return;

    const [oldest = ''] = this.#spanIds;
    this.#spanIds.delete(oldest);
  }

  has(spanId: string): boolean {
    return this.#spanIds.has(spanId);
  }
}
