/** The latencies of one kind of request, each with its start time. */
export class LatencySamples {
  #startsMs = new Float64Array(1_024);
  #latenciesMs = new Float64Array(1_024);
  count = 0;

  add(startMs: number, latencyMs: number): void {
    if (this.count === this.#startsMs.length) {
      this.#startsMs = doubled(this.#startsMs);
      this.#latenciesMs = doubled(this.#latenciesMs);
    }
    this.#startsMs[this.count] = startMs;
    this.#latenciesMs[this.count] = latencyMs;
    this.count += 1;
  }

  get summary(): LatencySummary {
    const sorted = this.#latenciesMs.slice(0, this.count).sort();
    // The nearest-rank percentile.
    const rank = (share: number): number | null => sorted[Math.ceil(share * sorted.length) - 1] ?? null;
    return {
      count: this.count,
      averageMs: this.count === 0 ? null : sorted.reduce((sum, each) => sum + each, 0) / this.count,
      p50Ms: rank(0.5),
      p99Ms: rank(0.99),
      maxMs: rank(1),
    };
  }

  *[Symbol.iterator](): Iterator<{ startMs: number; latencyMs: number }> {
    for (let index = 0; index < this.count; index++) {
      yield { startMs: this.#startsMs[index] ?? 0, latencyMs: this.#latenciesMs[index] ?? 0 };
    }
  }
}

/** Latency statistics. They are null if nothing was measured, because JSON has no NaN. */
export interface LatencySummary {
  readonly count: number;
  readonly averageMs: number | null;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  readonly maxMs: number | null;
}

function doubled(values: Float64Array<ArrayBuffer>): Float64Array<ArrayBuffer> {
  const larger = new Float64Array(values.length * 2);
  larger.set(values);
  return larger;
}
