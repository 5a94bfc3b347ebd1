import { rootPlaceOf, transformMarksAt } from '../../../foundation/schema/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import { isOutcomeUnknown } from '../../../storage/database/index.ts';
import { explainMissingTransaction, settlesWithin } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { ChildSagaStepConfig } from '../children/define.ts';
import { handleChildSagaRequest } from '../children/protocol.ts';
import { awaitSlotForRetry, makesChildWaitForRetry, yieldSlotUntilRetry } from '../children/slots.ts';
import { ChildSagaStepRunner } from '../children/step.ts';
import type { SagaTreeChange, SagaTreeWriter } from '../children/tree-writer.ts';
import type { ParticipantPhase } from '../core/participation.ts';
import { leaseTransaction, type TransactionRecord } from '../core/record.ts';
import {
  advanceSaga,
  applySagaStepOutcome,
  canStepRefusalAbortSaga,
  currentSagaStep,
  hasStepBegun,
  isSagaCancellationPending,
  mayAbortedSagaStillCommit,
  postponeSagaStepAttempt,
  type SagaStepOutcome,
  withdrawSagaStepAttempt,
} from '../core/saga.ts';
import { decideTwoPhaseCommit, recordDecisionAcknowledgements } from '../core/two-phase.ts';
import type { StepDefinition, TransactionDefinition } from '../define.ts';
import { describeStepRequest } from '../describe-message.ts';
import { noteTransaction, notingVotes } from '../describe-state.ts';
import {
  deliveryStatusFromError,
  stepOutcomeFromError,
  stepTimeoutError,
  truncatedErrorText,
} from '../errors.ts';
import { limits } from '../limits.ts';
import { toStorableStepResult, toStorableValue } from '../values.ts';
import {
  type ParticipantStepRequest,
  type ParticipantStepResponse,
  postInternalRequest,
  transactionEndpointPaths,
} from '../wire.ts';
import type { TransactionLog, TransactionRecordMutator } from './log.ts';
import { stepRetryPauseMs, stepWaitEndMs } from './pauses.ts';
import {
  findStepDefinition,
  markTransactionInput,
  type SagaInputAndResults,
  skipExcludedSteps,
  stepContextOf,
  transactionInputOf,
} from './plan.ts';
import { stepResultOf } from './results.ts';
import { announceDecision, collectVotes } from './two-phase-rounds.ts';

export interface TransactionRunDependencies {
  readonly context: ServiceContext;
  readonly log: TransactionLog;
  readonly trees: SagaTreeWriter;
  /** Called with every version that the run has stored, and with what the latest attempt threw. */
  stored(record: TransactionRecord, before: TransactionRecord, thrown?: unknown): void;
  isStopped(): boolean;
  /** Whether this coordinator should release the saga, so that another instance runs its next step. */
  handsBack(record: TransactionRecord): boolean;
}

/** Another coordinator has claimed the transaction. */
export class TransactionLeaseLostError extends Error {}

/** Rolls back a local step whose saga was cancelled while it ran. */
class Cancelled extends Error {}

/**
 * After another writer has changed the record, the step runs again under a renewed lease, unless the saga was
 * cancelled.
 */
const resumeAfterChange: TransactionRecordMutator = (draft, nowMs) => {
  if (isSagaCancellationPending(draft)) advanceSaga(draft, nowMs);
  else leaseTransaction(draft, nowMs);
};

/**
 * Executes one transaction for as long as this coordinator holds its lease. If a write to the log fails the
 * run ends, because it no longer knows what is stored, and the transaction continues when the lease has
 * expired.
 */
export class TransactionRun {
  readonly #parts: TransactionRunDependencies;
  readonly #definition: TransactionDefinition | undefined;
  #record: TransactionRecord;
  #thrown: unknown;
  #runningStep: AbortController | undefined;
  /** Whether a signal or a cancellation has changed the record during a local step. */
  #hasHadVersionConflict = false;

  constructor(
    parts: TransactionRunDependencies,
    definition: TransactionDefinition | undefined,
    record: TransactionRecord,
  ) {
    this.#parts = parts;
    this.#definition = definition;
    this.#record = record;
  }

  /** Aborts the signal of the step that is running. */
  abort(reason: unknown): void {
    this.#runningStep?.abort(reason);
  }

  async execute(): Promise<void> {
    const { messages } = this.#parts.context.host;
    const send = this.#send.bind(this);
    if (messages?.isOn) noteTransaction(messages, this.#record);
    while (this.#record.isLeased && !this.#parts.isStopped()) {
      if (this.#record.kind === 'saga') {
        const outcome = await this.#nextOutcome();
        // A step that the stop has aborted is resumed by the next coordinator, as after a crash.
        if (this.#parts.isStopped() && this.#thrown !== undefined) return;
        // A change to the tree of parent and child sagas ends this run, and starts a new one for each saga
        // that can continue.
        if (typeof outcome === 'function')
          return this.#parts.trees.change(this.#record, outcome, this.#thrown);
        if (outcome !== undefined) await this.#store((draft, nowMs) => this.#settle(draft, outcome, nowMs));
      } else if (this.#record.decision === undefined) {
        const prepare = messages?.isOn ? notingVotes(messages, this.#record, send) : send;
        const votes = await this.#renewing(collectVotes(this.#record, prepare));
        await this.#store((draft, nowMs) => decideTwoPhaseCommit(draft, votes, nowMs));
        messages?.add({ type: 'note', text: `stores its decision: ${this.#record.decision}` });
      } else {
        const errors = await this.#renewing(announceDecision(this.#record, this.#record.decision, send));
        await this.#store((draft, nowMs) => recordDecisionAcknowledgements(draft, errors, nowMs));
      }
    }
  }

  async #nextOutcome(): Promise<SagaStepOutcome | SagaTreeChange | undefined> {
    const { parent } = this.#record;
    if (parent?.lacksSlot === true) return awaitSlotForRetry;
    if (parent?.request !== undefined) return handleChildSagaRequest;

    const outcome = await this.#attempt();
    if (typeof outcome !== 'object' || !makesChildWaitForRetry(this.#record, outcome)) return outcome;

    return (tree, draft) => {
      this.#settle(draft, outcome, tree.nowMs);
      return yieldSlotUntilRetry(tree, draft);
    };
  }

  /** Runs or compensates the current step. Returns undefined if the outcome is stored already. */
  async #attempt(): Promise<SagaStepOutcome | SagaTreeChange | undefined> {
    const current = must(currentSagaStep(this.#record), 'a step of a leased saga');
    const { name, kind } = current;
    const { decision } = this.#record;
    this.#thrown = undefined;

    const step = this.#stepNamed(name);
    if (step?.kind !== kind) return { type: 'missing', error: this.#missing(name) };

    const { attemptsMax, timeoutMs = limits.stepTimeoutMs } = step;
    const isIrreversible = step.pivot === true || current.isFinal === true;
    const failed = (error: unknown): SagaStepOutcome => {
      this.#thrown = error;
      return stepOutcomeFromError(error, step, isIrreversible, this.#parts.context.log);
    };

    let given: SagaInputAndResults;
    try {
      given = await this.#contextOf(name);
      const maySkip = decision === undefined && !hasStepBegun(current);
      if (maySkip && step.when !== undefined && !step.when(given)) return { type: 'skipped' };
      if (step.waitMs !== undefined)
        return { type: 'wait', untilMs: stepWaitEndMs(step, given, this.#parts.context.host) };
    } catch (error) {
      return { ...failed(error), reach: 'unsent' } as SagaStepOutcome;
    }

    if (step.children !== undefined) return this.#runChildren(step.children, given, failed);

    const phase = decision === 'abort' ? 'compensate' : 'run';
    if (kind === 'remote') {
      const response = await this.#renewing(this.#send(name, phase));
      return response.type === 'failed' ? { ...response, attemptsMax } : response;
    }

    const code = step[phase];
    if (code === undefined) return { type: 'done' };

    const invoke = async (extraContext?: object): Promise<SagaStepOutcome> => {
      const returned = await this.#callWithSignal(code, { ...given, ...extraContext });
      if (decision !== undefined) return { type: 'done' };
      return { type: 'done', ...(await toStorableStepResult(step.result, returned)) };
    };
    if (kind === 'local') return this.#commitLocally((tx) => invoke({ tx }), failed);

    const timeOut = (): SagaStepOutcome => {
      const error = stepTimeoutError(timeoutMs);
      this.abort(error);
      return failed(error);
    };
    const outcome = invoke().catch((error: unknown) => {
      explainMissingTransaction(error, code, 'step');
      return failed(error);
    });
    return this.#renewing(outcome, { ms: timeoutMs, value: timeOut });
  }

  async #callWithSignal(code: (context: object) => unknown, context: object): Promise<unknown> {
    const step = new AbortController();
    this.#runningStep = step;
    try {
      return await code({ signal: step.signal, ...context });
    } finally {
      if (this.#runningStep === step) this.#runningStep = undefined;
    }
  }

  #runChildren(
    plan: ChildSagaStepConfig,
    given: SagaInputAndResults,
    failed: (error: unknown) => SagaStepOutcome,
  ): Promise<SagaStepOutcome | SagaTreeChange> {
    const { context, log } = this.#parts;
    const evaluate = async <T>(work: () => Promise<T>): Promise<T | SagaStepOutcome> => {
      const result = work().catch(failed);
      const isInTime = await settlesWithin(context.host.clock, result, limits.stepTimeoutMs);
      return isInTime ? result : failed(stepTimeoutError(limits.stepTimeoutMs));
    };

    const parent = this.#record;
    const definition = this.#definition;
    const step = new ChildSagaStepRunner({ context, log, parent, definition, plan, given, evaluate });
    return this.#renewing(step.attempt());
  }

  async #commitLocally(
    invoke: (tx: unknown) => Promise<SagaStepOutcome>,
    failed: (error: unknown) => SagaStepOutcome,
  ): Promise<SagaStepOutcome | undefined> {
    const { context, log } = this.#parts;
    // On SQLite the lease is not renewed while waiting, because a renewal needs the same write lock that this
    // transaction is waiting for.
    const kind = `${this.#record.name}.${currentSagaStep(this.#record)?.name}`;
    const hooks = log.isSqlite
      ? {}
      : { kind, whileWaiting: (connected: Promise<void>) => this.#renewing(connected) };

    let runCount = 0;
    let record: TransactionRecord;
    try {
      record = await context.database.transaction().executeWith(hooks, async (tx) => {
        runCount += 1;
        await log.holdDuring(tx, this.#record.id);
        const outcome = await invoke(tx);

        const change = this.#owned((draft, nowMs) => {
          if (isSagaCancellationPending(draft)) throw new Cancelled();
          this.#settle(draft, outcome, nowMs);
        });
        // A retried database transaction often follows a signal that has changed the record, perhaps a signal
        // that the step itself sends. So a retry checks the record's version before it commits.
        if (runCount > 1 || this.#hasHadVersionConflict) return log.change(this.#record, change, tx);
        return log.changeAtCommit(this.#record, change, tx);
      });
    } catch (error) {
      if (error instanceof TransactionLeaseLostError || isOutcomeUnknown(error)) throw error;

      if (log.tableOf(this.#record).isVersionConflict(error)) {
        this.#hasHadVersionConflict = true;
        await this.#store(resumeAfterChange);
        return undefined;
      }

      const isBusy = runCount === 0 && error instanceof HoldfastError && error.code === 'unavailable';
      if (isBusy) {
        await this.#store((draft, nowMs) =>
          postponeSagaStepAttempt(draft, truncatedErrorText(error), nowMs),
        );
        return undefined;
      }

      if (!(error instanceof Cancelled)) return failed(error);
      await this.#store(advanceSaga);
      return undefined;
    }
    this.#adopt(record);
    return undefined;
  }

  #settle(draft: TransactionRecord, outcome: SagaStepOutcome, nowMs: number): void {
    applySagaStepOutcome(draft, outcome, nowMs, outcome.type === 'done' ? undefined : this.#pauseMs(draft));
    skipExcludedSteps(draft, nowMs, { context: this.#parts.context, definition: this.#definition });
    if (draft.isLeased && this.#parts.handsBack(draft)) withdrawSagaStepAttempt(draft, nowMs);
  }

  #pauseMs(record: TransactionRecord): number | undefined {
    const step = this.#stepNamed(currentSagaStep(record)?.name);
    const failure = { earlierCount: record.failures, error: this.#thrown };
    return stepRetryPauseMs(step, failure, this.#parts.context.host);
  }

  async #send(name: string, phase: ParticipantPhase): Promise<ParticipantStepResponse> {
    const { context, log } = this.#parts;
    const record = this.#record;
    const step = this.#stepNamed(name);
    if (step?.service === undefined) return { type: 'failed', error: this.#missing(name) };

    let isSent = false;
    try {
      const needsInput = phase === 'run' || phase === 'prepare';
      let input = needsInput ? transactionInputOf(record) : undefined;
      if (needsInput && step.input) input = step.input(await this.#contextOf(name));

      const root = step.input ? rootPlaceOf(input) : markTransactionInput(this.#definition, record, input);
      const json: ParticipantStepRequest = {
        coordinator: context.name,
        log: log.id,
        id: record.id,
        step: name,
        phase,
        action: step.action ?? name,
        input: await toStorableValue(undefined, input, `The input of ${name}`),
        inputTransforms: transformMarksAt(root),
        ...(record.kind === 'saga' && mayAbortedSagaStillCommit(record) && { mayKeep: true }),
        mayRefuse: canStepRefusalAbortSaga(record),
      };

      const timeoutMs = step.timeoutMs ?? limits.participantTimeoutMs;
      isSent = true;
      return await postInternalRequest(context, step.service, {
        path: transactionEndpointPaths.participant,
        json,
        timeoutMs,
        description: describeStepRequest(json),
      });
    } catch (error) {
      this.#thrown = error;
      const mayHaveArrived = isSent && deliveryStatusFromError(error) !== 'unsent';
      return {
        type: 'failed',
        error: truncatedErrorText(error),
        reach: mayHaveArrived ? 'cut off' : undefined,
      };
    }
  }

  async #contextOf(step: string): Promise<SagaInputAndResults> {
    const { id, decision, cause } = this.#record;
    const plan = { context: this.#parts.context, definition: this.#definition };
    const given = await stepContextOf(plan, this.#record, step);
    if (decision !== 'abort') return given;

    const result = stepResultOf(given.results, must(this.#stepNamed(step), 'the step to compensate'));
    return Object.assign(given, { result, cause, compensationKey: `${id}:${step}:compensation` });
  }

  #stepNamed(name: string | undefined): StepDefinition | undefined {
    return findStepDefinition(this.#definition, name);
  }

  #missing(step: string): string {
    return `This program has no step ${step} of ${this.#record.name}: deploy one that has it.`;
  }

  /** Renews the lease until `work` has finished, or until the timeout. */
  async #renewing<T>(work: Promise<T>, timeout?: { readonly ms: number; value(): T }): Promise<T> {
    const { clock } = this.#parts.context.host;
    const endMs = clock.nowMs() + (timeout?.ms ?? Number.POSITIVE_INFINITY);
    while (!(await settlesWithin(clock, work, Math.min(limits.leaseRenewalMs, endMs - clock.nowMs())))) {
      if (timeout !== undefined && clock.nowMs() >= endMs) return timeout.value();
      await this.#store(leaseTransaction);
    }
    return work;
  }

  async #store(change: TransactionRecordMutator): Promise<void> {
    this.#adopt(await this.#parts.log.change(this.#record, this.#owned(change)));
  }

  #owned(change: TransactionRecordMutator): TransactionRecordMutator {
    const { epoch, version } = this.#record;
    return (draft, nowMs) => {
      if (draft.epoch !== epoch) throw new TransactionLeaseLostError();
      // A failover has rolled the log back, so this outcome belongs to a step that the log has not reached.
      if (draft.version <= version) throw new TransactionLeaseLostError();
      change(draft, nowMs);
    };
  }

  #adopt(record: TransactionRecord): void {
    const before = this.#record;
    this.#record = record;
    const { messages } = this.#parts.context.host;
    if (messages?.isOn) noteTransaction(messages, record);
    this.#parts.stored(record, before, this.#thrown);
  }
}
