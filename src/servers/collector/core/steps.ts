/** Time steps of equal length. A chart has one value per step. */
export class ChartTimeSteps {
  readonly startMs: number;
  readonly stepMs: number;
  readonly count: number;

  /** Covers `fromMs` to `toMs` with whole steps, aligned so that every query gets the same boundaries. */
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
   * Spreads an interval evenly over the steps that it overlaps, and passes each its share. An interval of
   * zero length falls into one step.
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
