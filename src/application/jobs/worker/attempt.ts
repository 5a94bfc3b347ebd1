import { HoldfastError, must } from '../../../foundation/std/index.ts';
import type { JobProgress } from '../../../storage/database/index.ts';
import { PermanentError, retryDelayMs } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import type { StoredJobResult } from '../removal.ts';
import { decodeJobPayload, encodeJobResult, storedErrorTextOf } from '../stored-values.ts';
import type { ClaimedJob } from './claim.ts';
import type { JobAttemptOutcome } from './outcomes.ts';

/** A job that this instance has claimed. */
export class JobAttempt {
  readonly job: ClaimedJob;
  readonly plan: ResolvedQueueConfig;
  readonly owner: string;
  /** Why the attempt was revoked, for example after a lost lease. Its outcome is then discarded. */
  revocation: Error | undefined;
  /** The latest report of an effect, until it is stored. */
  progress: JobProgress | undefined;
  readonly #scope: ServiceContext;
  #abort: ((reason: Error) => void) | undefined;

  constructor(job: ClaimedJob, plan: ResolvedQueueConfig, owner: string, scope: ServiceContext) {
    this.job = job;
    this.plan = plan;
    this.owner = owner;
    this.#scope = scope;
  }

  /** Runs a `handle`. A result that cannot be stored fails it, so its writes never commit without one. */
  async runHandle(tx: object): Promise<StoredJobResult | undefined> {
    const returned = await this.#run({ tx });
    return this.plan.type?.result && this.#storedResultOf(returned);
  }

  /** Runs an `effect`. Once it has returned it is done, even if its result cannot be stored. */
  runEffect(): Promise<JobAttemptOutcome> {
    const reportProgress = (done: number, total?: number): void => {
      this.progress = { done: Number(done), total: total === undefined ? undefined : Number(total) };
    };
    const lost = (error: unknown): StoredJobResult => {
      this.#scope.log.warn({
        status: 'job result not stored',
        job: this.plan.name,
        job_id: this.job.id,
        error,
      });
      return { result: null, error: storedErrorTextOf(error) };
    };

    return this.#run(this.plan.type && { reportProgress }).then(
      (returned) =>
        this.plan.type?.result === undefined
          ? { type: 'done' }
          : this.#storedResultOf(returned)
              .catch(lost)
              .then((stored) => ({ type: 'done', stored })),
      (error: unknown) => this.failure(error),
    );
  }

  async #storedResultOf(returned: unknown): Promise<StoredJobResult> {
    const schema = must(this.plan.type?.result, 'a result schema');
    return { result: await encodeJobResult(schema, returned), error: null };
  }

  /** Calls the handler. Rejects at the timeout or a revocation, whether or not the handler returns. */
  #run(extraContext: object | undefined): Promise<unknown> {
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

    const text = storedErrorTextOf(error);

    const isLastAttempt = attempts + 1 >= attemptsMax || error instanceof PermanentError;
    if (isLastAttempt) return { type: 'failed', error, text, dueMs: undefined };

    const nowMs = Math.ceil(host.clock.wallMs());
    const pauseMs = retryDelayMs({ earlierCount: attempts, error }, this.plan, host);
    return { type: 'failed', error, text, dueMs: nowMs + pauseMs };
  }

  #callUntilAborted(extraContext: object | undefined): Promise<unknown> {
    const { clock } = this.#scope.host;
    const { timeoutMs } = this.plan;
    const controller = new AbortController();

    return new Promise((resolve, reject) => {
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
        (returned) => {
          cleanUp();
          resolve(returned);
        },
        (error: unknown) => {
          cleanUp();
          reject(error);
        },
      );
    });
  }

  async #call(context: object): Promise<unknown> {
    const { currentName: name, type, run } = this.plan;
    const { id, key, created, attempts, scheduled } = this.job;
    const attempt = attempts + 1;

    const isDeclaredSchedule = type === undefined;
    if (isDeclaredSchedule) return run({ id, name, attempt, dueAtMs: Number(this.job.payload) }, context);

    const payload = await decodeJobPayload(type, this.job.payload);
    if (this.revocation !== undefined) return undefined;

    const job = { id, name, attempt, payload, key: key ?? undefined, enqueuedAtMs: created };
    return run(scheduled === null ? job : { ...job, dueAtMs: scheduled }, context);
  }
}
