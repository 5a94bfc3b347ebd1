/** The result of a load run. */
export interface LoadTestResult {
  readonly sent: number;
  /** One line for each request that did not get the expected response. */
  readonly failures: readonly string[];
  readonly slowestMs: number;
}

/** Counts requests and failures until `stop` settles. */
export class LoadTestResultCounter implements LoadTestResult {
  sent = 0;
  readonly failures: string[] = [];
  slowestMs = 0;
  isRunning = true;

  constructor(stop: Promise<unknown>) {
    const end = (): void => {
      this.isRunning = false;
    };
    // The caller awaits `stop` itself and sees its rejection there.
    stop.then(end, end);
  }

  /** `ask` sends the request with that number, and resolves to a description of its failure, if any. */
  async send(ask: (number: number) => Promise<string | undefined>): Promise<void> {
    const number = this.sent++;
    const startedAtMs = performance.now();
    const failure = await ask(number).catch(String);
    if (failure !== undefined) this.failures.push(`${number}: ${failure}`);
    this.slowestMs = Math.max(this.slowestMs, performance.now() - startedAtMs);
  }
}
