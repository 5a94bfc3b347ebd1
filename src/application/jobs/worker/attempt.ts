import { decodePayload, describeFieldProblems } from '../../../foundation/schema/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { PermanentError, retryDelayMs } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import type { ClaimedJob } from './claim.ts';
import type { JobAttemptOutcome } from './outcomes.ts';

/** A job that this instance has claimed. */
export class JobAttempt {
  readonly job: ClaimedJob;
  readonly plan: ResolvedQueueConfig;
  readonly owner: string;
  /** Why the attempt was revoked, for example after a lost lease. Its outcome is then discarded. */
  revocation: Error | undefined;
  readonly #scope: ServiceContext;
  #abort: ((reason: Error) => void) | undefined;

  constructor(job: ClaimedJob, plan: ResolvedQueueConfig, owner: string, scope: ServiceContext) {
    this.job = job;
    this.plan = plan;
    this.owner = owner;
    this.#scope = scope;
  }

  /** Calls the handler. Rejects at the timeout or a revocation, whether or not the handler returns. */
  run(extraContext?: object): Promise<void> {
    const { handleMessage } = this.#scope;
    const message = { name: this.plan.name, traceparent: this.job.trace };

    return handleMessage(message, () => {
      if (this.revocation !== undefined) return Promise.reject(this.revocation);
      return this.#callUntilAborted(extraContext);
    });
  }

  revoke(why: string): void {
    this.revocation ??= new HoldfastError('cancelled', why);
    this.#abort?.(this.revocation);
  }

  failure(error: unknown): JobAttemptOutcome {
    const { host } = this.#scope;
    const { attemptsMax } = this.plan;
    const { attempts } = this.job;

    // PostgreSQL refuses NUL in a text.
    const text = describeError(error).replaceAll('\0', ' ').slice(0, limits.errorLengthMax);

    const isLastAttempt = attempts + 1 >= attemptsMax || error instanceof PermanentError;
    if (isLastAttempt) return { type: 'failed', error, text, dueMs: undefined };

    const nowMs = Math.ceil(host.clock.wallMs());
    const pauseMs = retryDelayMs({ earlierCount: attempts, error }, this.plan, host);
    return { type: 'failed', error, text, dueMs: nowMs + pauseMs };
  }

  #callUntilAborted(extraContext: object | undefined): Promise<void> {
    const { clock } = this.#scope.host;
    const { timeoutMs } = this.plan;
    const controller = new AbortController();

    return new Promise<void>((resolve, reject) => {
      const abort = (reason: Error): void => {
        timer.cancel();
        reject(reason);
        controller.abort(reason);
      };
      const timer = clock.setTimer(timeoutMs, () =>
        abort(new HoldfastError('deadline_exceeded', `The job did not finish within ${timeoutMs} ms.`)),
      );
      this.#abort = abort;

      const cleanUp = (): void => {
        timer.cancel();
        // If this call was aborted and `run` was called again, `#abort` belongs to the later call.
        if (this.#abort === abort) this.#abort = undefined;
      };

      const context = { ...this.#scope, ...extraContext, signal: controller.signal };
      this.#call(context).then(
        () => {
          cleanUp();
          resolve();
        },
        (error: unknown) => {
          cleanUp();
          reject(error);
        },
      );
    });
  }

  async #call(context: object): Promise<void> {
    const { currentName: name, type, run } = this.plan;
    const { id, key, payload, created, attempts } = this.job;
    const attempt = attempts + 1;

    const isScheduledRun = type === undefined;
    if (isScheduledRun) {
      await run({ id, name, attempt, dueAtMs: Number(payload) }, context);
      return;
    }

    const checked = await decodePayload(type.payload, payload);
    if (checked.problems !== undefined)
      throw new Error(`The payload does not match the schema: ${describeFieldProblems(checked.problems)}`);

    const job = { id, name, attempt, payload: checked.value, key: key ?? undefined, enqueuedAtMs: created };
    if (this.revocation === undefined) await run(job, context);
  }
}
