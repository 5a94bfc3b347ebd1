import { limits } from '../limits.ts';

const smallestMs = 0.25;
const growth = 1.15;
const bucketCount = 96;
const logGrowth = Math.log(growth);

/**
 * A histogram of a service's recent latencies. Buckets grow by 15 %, which bounds the error of a quantile. It
 * keeps two generations of samples, and drops the older one when the newer one expires.
 */
export class LatencyHistogram {
  #current = new Uint32Array(bucketCount);
  #previous = new Uint32Array(bucketCount);
  #count = 0;
  #previousCount = 0;
  #rotatesAtMs = Number.NEGATIVE_INFINITY;
  /** Cached, because every call reads quantiles and they change slowly. */
  readonly #known = new Map<number, { readonly valueMs: number | undefined; readonly untilMs: number }>();

  record(latencyMs: number, nowMs: number): void {
    if (nowMs >= this.#rotatesAtMs) this.#rotate(nowMs);
    const bucket = Math.ceil(Math.log(latencyMs / smallestMs) / logGrowth);
    const index = bucket > 0 ? Math.min(bucketCount - 1, bucket) : 0;
    this.#current[index] = (this.#current[index] as number) + 1;
    this.#count += 1;
  }

  /** Returns the latency quantile in milliseconds, or undefined if there are too few samples. */
  quantile(share: number, nowMs: number): number | undefined {
    const known = this.#known.get(share);
    if (known !== undefined && nowMs < known.untilMs) return known.valueMs;
    if (nowMs >= this.#rotatesAtMs) this.#rotate(nowMs);
    const valueMs = this.#quantile(share);
    const forMs = valueMs === undefined ? 0 : limits.quantileKeptMs;
    this.#known.set(share, { valueMs, untilMs: nowMs + forMs });
    return valueMs;
  }

  #quantile(share: number): number | undefined {
    const total = this.#count + this.#previousCount;
    if (total < limits.latencySamplesMin) return undefined;
    let left = Math.ceil(total * share);
    for (let index = 0; index < bucketCount; index++) {
      left -= (this.#current[index] as number) + (this.#previous[index] as number);
      if (left <= 0) return smallestMs * growth ** index;
    }
    return smallestMs * growth ** (bucketCount - 1);
  }

  #rotate(nowMs: number): void {
    const isLong = nowMs >= this.#rotatesAtMs + limits.latencyGenerationMs;
    const emptied = this.#previous.fill(0);
    this.#previous = isLong ? emptied : this.#current;
    this.#previousCount = isLong ? 0 : this.#count;
    this.#current = isLong ? this.#current.fill(0) : emptied;
    this.#count = 0;
    this.#rotatesAtMs = nowMs + limits.latencyGenerationMs;
  }
}
