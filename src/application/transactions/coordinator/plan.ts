/**
 * Updates a stored transaction record with information that is available only from the transaction's
 * definition in this process.
 */
import {
  decodeOutput,
  type EarlierInputs,
  markAsTransformed,
  type Place,
  restoreTransformMarks,
  withSchemaDefaults,
} from '../../../foundation/schema/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import { applySagaStepOutcome, currentSagaStep, resumeSagaRecord as resumeSaga } from '../core/saga.ts';
import { resumeTwoPhaseCommit } from '../core/two-phase.ts';
import type { StepDefinition, TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { cloneJson, stepResultsOf, storedStepResults, transactionHasDateFields } from './results.ts';

export const findStepDefinition = (
  definition: TransactionDefinition | undefined,
  name: string | undefined,
): StepDefinition | undefined => definition?.steps.find((step) => step.name === name);

/** Maps a step's name in the code to the name under which the log stores it. */
export const storedStepNameOf = ({ steps }: TransactionDefinition, name: string): string =>
  steps.find(({ currentName }) => currentName === name)?.name ?? name;

export function newTransactionRecord(
  definition: TransactionDefinition,
  fields: Pick<
    TransactionRecord,
    'id' | 'input' | 'inputTransforms' | 'checksCopies' | 'startedBy' | 'traceparent'
  >,
  nowMs: number,
): TransactionRecord {
  const record: TransactionRecord = {
    ...fields,
    name: definition.name,
    kind: definition.kind,
    createdMs: nowMs,
    updatedMs: nowMs,
    dueMs: nowMs,
    version: 1,
    epoch: 0,
    isLeased: false,
    failures: 0,
    steps: definition.steps.map(({ name, kind, pivot }) => ({
      name,
      kind,
      isPivot: pivot,
      state: 'pending',
      attempts: 0,
    })),
  };
  markTrailingIrreversibleSteps(record, definition);
  return record;
}

export const transactionInputOf = (record: TransactionRecord): unknown =>
  record.inputWithDefaults ?? record.input;

/** The inputs through whose transforms the values that a step sends may have passed. */
export function earlierInputsOf(
  definition: TransactionDefinition | undefined,
  { checksCopies }: TransactionRecord,
): EarlierInputs | undefined {
  if (definition === undefined || checksCopies !== true) return undefined;

  const schemas = [definition.schema, ...definition.steps.map(({ payload }) => payload)];
  return { schemas: schemas.filter((schema) => schema !== undefined) };
}

/** Records which parts of the transaction's input, or of a copy of it, have been through a transform. */
export const markTransactionInput = (
  definition: TransactionDefinition | undefined,
  { inputTransforms }: TransactionRecord,
  input: unknown,
): Place =>
  restoreTransformMarks(
    input,
    inputTransforms,
    [definition?.schema],
    markAsTransformed(definition?.schema, input),
  );

/**
 * Marks the steps at the end that have no compensation. Their authors expect no rollback after them, so a
 * cancellation must not cause one. A last remote step counts too, because only its participant knows whether
 * it has a compensation.
 */
export function markTrailingIrreversibleSteps(
  draft: TransactionRecord,
  definition: TransactionDefinition | undefined,
): void {
  let isFinal = definition !== undefined;
  for (const step of draft.steps.toReversed()) {
    const isCode = step.kind === 'step' || step.kind === 'local';
    isFinal &&= isCode
      ? findStepDefinition(definition, step.name)?.compensate === undefined
      : step.kind === 'remote' && step === draft.steps.at(-1);
    if (isFinal) step.isFinal = true;
    else if (definition !== undefined && step.isFinal === true) step.isFinal = false;
  }
}

/** Takes the lease, with a new fencing token. */
export function claimTransaction(
  draft: TransactionRecord,
  nowMs: number,
  plan: DefinitionAndServiceContext,
): void {
  // The step varies with the time, because a log that has gone back would otherwise give the token of a
  // running owner to a second one.
  draft.epoch += 1 + (Math.floor(nowMs) % limits.epochStepMax);
  markTrailingIrreversibleSteps(draft, plan.definition);

  // The input's default values are stored, so that a generated default such as a random id is the same for
  // every step.
  const isNew = draft.version === 1;
  const input = isNew
    ? draft.input
    : withSchemaDefaults(plan.definition?.schema, transactionInputOf(draft));
  if (input !== draft.input) draft.inputWithDefaults = input;

  const attemptsMax = findStepDefinition(plan.definition, currentSagaStep(draft)?.name)?.attemptsMax;
  if (draft.kind === 'saga') resumeSaga(draft, nowMs, attemptsMax);
  else resumeTwoPhaseCommit(draft, nowMs);
  skipExcludedSteps(draft, nowMs, plan);
}

export interface DefinitionAndServiceContext {
  readonly context: ServiceContext;
  readonly definition: TransactionDefinition | undefined;
}

/** Skips steps before an attempt at them is stored, so that a crash cannot make them look attempted. */
export function skipExcludedSteps(
  draft: TransactionRecord,
  nowMs: number,
  plan: DefinitionAndServiceContext,
): void {
  const { definition } = plan;
  while (draft.isLeased && draft.decision === undefined && draft.parent?.request === undefined) {
    const step = currentSagaStep(draft);
    const defined = findStepDefinition(definition, step?.name);
    if (step?.attempts !== 1 || defined?.when === undefined) return;
    if (definition && transactionHasDateFields(definition)) return;

    try {
      const values = {
        input: cloneJson(transactionInputOf(draft)),
        results: storedStepResults(definition, draft),
      };
      if (defined.when(contextWith(plan, draft, step.name, values))) return;
    } catch {
      // If the condition throws, the step is not skipped. Its attempt evaluates the condition again, and
      // records the error.
      return;
    }
    applySagaStepOutcome(draft, { type: 'skipped' }, nowMs);
  }
}

/** The context of a step's functions. */
export async function stepContextOf(
  plan: DefinitionAndServiceContext,
  record: TransactionRecord,
  step: string,
): Promise<SagaInputAndResults> {
  const input = await decodeOutput(plan.definition?.schema, cloneJson(transactionInputOf(record)));
  markTransactionInput(plan.definition, record, input);
  return contextWith(plan, record, step, { input, results: await stepResultsOf(plan.definition, record) });
}

/** The input as the saga's next step would get it, with the defaults that a later release has added. */
export async function currentInputOf(
  definition: TransactionDefinition,
  record: TransactionRecord,
): Promise<unknown> {
  const stored = withSchemaDefaults(definition.schema, transactionInputOf(record));
  const input = await decodeOutput(definition.schema, cloneJson(stored));
  markTransactionInput(definition, record, input);
  return input;
}

export interface SagaInputAndResults {
  readonly input: unknown;
  readonly results: Record<string, unknown>;
}

function contextWith(
  { context }: DefinitionAndServiceContext,
  { id }: TransactionRecord,
  step: string,
  { input, results }: SagaInputAndResults,
): SagaInputAndResults {
  const given = { ...context, input, results, transactionId: id, stepKey: `${id}:${step}` };
  return given;
}
