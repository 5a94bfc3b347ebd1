import { describeProblems, validateJson } from '../../../foundation/schema/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { pauseMsAfter } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { Job, ScheduledRun } from '../job.ts';
import { limits } from '../limits.ts';
import type { QueuePlan } from '../options.ts';
import type { ClaimedJob } from './claim.ts';
import type { Outcome } from './outcomes.ts';

/** A job that this instance has claimed. */
export class Attempt {
  readonly job: ClaimedJob;
  readonly plan: QueuePlan;
  readonly owner: string;
  /** Set once the attempt may no longer have an outcome. */
  revocation: Error | undefined;
  readonly #scope: ServiceContext;
  #abort: ((reason: Error) => void) | undefined;

  constructor(job: ClaimedJob, plan: QueuePlan, owner: string, scope: ServiceContext) {
    this.job = job;
    this.plan = plan;
    this.owner = owner;
    this.#scope = scope;
  }

  /** Calls the handler. Rejects at the timeout or a revocation, whether or not the handler returns. */
  run(more?: object): Promise<void> {
    const { host, handleMessage } = this.#scope;
    const { name, timeoutMs } = this.plan;
    return handleMessage({ name, traceparent: this.job.trace }, async () => {
      if (this.revocation !== undefined) throw this.revocation;
      const controller = new AbortController();
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const abort = (reason: Error): void => {
        reject(reason);
        controller.abort(reason);
      };
      this.#abort = abort;
      const timer = host.clock.setTimer(timeoutMs, () =>
        abort(new HoldfastError('deadline_exceeded', `The job did not finish within ${timeoutMs} ms.`)),
      );
      this.#call({ ...this.#scope, ...more, signal: controller.signal }).then(resolve, reject);
      try {
        await promise;
      } finally {
        timer.cancel();
        this.#abort = undefined;
      }
    });
  }

  revoke(why: string): void {
    this.revocation ??= new HoldfastError('cancelled', why);
    this.#abort?.(this.revocation);
  }

  failure(error: unknown): Outcome {
    const { host } = this.#scope;
    const { attemptsMax } = this.plan;
    const { attempts } = this.job;
    // PostgreSQL refuses NUL in a text.
    const text = describeError(error).replaceAll('\0', ' ').slice(0, limits.errorLengthMax);
    if (attempts + 1 >= attemptsMax) return { type: 'failed', error, text, dueMs: undefined };
    const dueMs =
      Math.ceil(host.clock.wallMs()) + pauseMsAfter({ earlierCount: attempts, error }, this.plan, host);
    return { type: 'failed', error, text, dueMs };
  }

  async #call(context: object): Promise<void> {
    const given = await this.#given();
    if (this.revocation === undefined) await this.plan.run(given, context);
  }

  async #given(): Promise<Job | ScheduledRun> {
    const { name, type } = this.plan;
    const { id, key, payload, created, attempts } = this.job;
    const attempt = attempts + 1;
    if (type === undefined) return { id, name, attempt, dueAtMs: Number(payload) };
    const checked = await validateJson(type.payload, JSON.parse(payload));
    if (checked.problems !== undefined)
      throw new Error(`The payload does not match the schema: ${describeProblems(checked.problems)}`);
    return { id, name, attempt, payload: checked.value, key: key ?? undefined, enqueuedAtMs: created };
  }
}
