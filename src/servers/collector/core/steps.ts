/** Time buckets of equal length. A chart has one value per bucket. */
export class ChartTimeSteps {
  readonly startMs: number;
  readonly stepMs: number;
  readonly count: number;

  /**
   * Covers `fromMs` to `toMs` with whole time buckets of `stepMs`, aligned so that every query gets the same
   * boundaries.
   */
  constructor(fromMs: number, toMs: number, stepMs: number) {
    this.stepMs = stepMs;
    this.startMs = Math.floor(fromMs / stepMs) * stepMs;
    this.count = Math.ceil((toMs - this.startMs) / stepMs);
  }

  get endMs(): number {
    return this.startMs + this.count * this.stepMs;
  }

  get timesMs(): number[] {
    return Array.from({ length: this.count }, (_, index) => this.startMs + index * this.stepMs);
  }

  /**
   * Spreads an interval evenly over the time buckets that it overlaps, and calls `add` with each bucket's
   * share. An interval of zero length falls into one bucket.
   */
  spread(fromMs: number, toMs: number, add: (step: number, share: number) => void): void {
    const first = Math.floor((fromMs - this.startMs) / this.stepMs);
    const last = Math.ceil((toMs - this.startMs) / this.stepMs) - 1;
    if (toMs <= fromMs) {
      if (first >= 0 && first < this.count) add(first, 1);
      return;
    }
    for (let step = Math.max(0, first); step <= Math.min(last, this.count - 1); step++) {
      const beginMs = this.startMs + step * this.stepMs;
      const insideMs = Math.min(toMs, beginMs + this.stepMs) - Math.max(fromMs, beginMs);
      add(step, insideMs / (toMs - fromMs));
    }
  }
}
