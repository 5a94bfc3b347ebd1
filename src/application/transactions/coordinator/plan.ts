/** Updates a transaction record with what only this program's definition of the transaction knows. */
import { decodeOutput, toJsonQuickly } from '../../../foundation/schema/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import { currentStep, resume as resumeSaga, settle } from '../core/saga.ts';
import { resume as resumeTwoPhase } from '../core/two-phase.ts';
import type { StepDefinition, TransactionDefinition } from '../define.ts';
import { defineResult } from '../values.ts';

export const stepNamed = (
  definition: TransactionDefinition | undefined,
  name: string | undefined,
): StepDefinition | undefined => definition?.steps.find((step) => step.name === name);

/**
 * Marks the steps at the end that have no compensation. Their authors expect no rollback after them, so a
 * cancellation must not cause one. A last remote step counts too, because only its participant knows whether
 * it has a compensation.
 */
export function markFinalSteps(
  draft: TransactionRecord,
  definition: TransactionDefinition | undefined,
): void {
  let isFinal = definition !== undefined;
  for (const step of draft.steps.toReversed()) {
    const isCode = step.kind === 'step' || step.kind === 'local';
    isFinal &&= isCode
      ? stepNamed(definition, step.name)?.compensate === undefined
      : step.kind === 'remote' && step === draft.steps.at(-1);
    if (isFinal) step.isFinal = true;
    else if (definition !== undefined && step.isFinal === true) step.isFinal = false;
  }
}

/** Takes the lease, with a new fencing token. */
export function claim(draft: TransactionRecord, nowMs: number, plan: Plan): void {
  draft.epoch += 1;
  markFinalSteps(draft, plan.definition);
  const attemptsMax = stepNamed(plan.definition, currentStep(draft)?.name)?.attemptsMax;
  if (draft.kind === 'saga') resumeSaga(draft, nowMs, attemptsMax);
  else resumeTwoPhase(draft, nowMs);
  skipExcluded(draft, nowMs, plan);
}

export interface Plan {
  readonly context: ServiceContext;
  readonly definition: TransactionDefinition | undefined;
}

/** Skips steps before an attempt at them is stored, so that a crash cannot make them look attempted. */
export function skipExcluded(draft: TransactionRecord, nowMs: number, plan: Plan): void {
  const { definition } = plan;
  while (draft.isLeased && draft.decision === undefined) {
    const step = currentStep(draft);
    const defined = stepNamed(definition, step?.name);
    if (step?.attempts !== 1 || defined?.when === undefined || (definition && hasDates(definition))) return;
    try {
      const values = { input: copyOf(draft.input), results: storedResults(draft) };
      if (defined.when(contextWith(plan, draft, step.name, values))) return;
    } catch {
      // The attempt evaluates the condition again, and records the error.
      return;
    }
    settle(draft, { type: 'skipped' }, nowMs);
  }
}

/** The context of a step's functions. */
export async function contextOf(plan: Plan, record: TransactionRecord, step: string): Promise<StepValues> {
  const input = await decodeOutput(plan.definition?.schema, copyOf(record.input));
  return contextWith(plan, record, step, { input, results: await resultsOf(plan.definition, record) });
}

export async function resultsOf(
  definition: TransactionDefinition | undefined,
  record: TransactionRecord,
): Promise<Record<string, unknown>> {
  const results = storedResults(record);
  for (const name of Object.keys(results)) {
    const step = stepNamed(definition, name);
    results[name] = await decodeOutput(step?.result ?? step?.payload, results[name]);
  }
  return results;
}

interface StepValues {
  readonly input: unknown;
  readonly results: Record<string, unknown>;
}

function contextWith(
  { context }: Plan,
  { id }: TransactionRecord,
  step: string,
  { input, results }: StepValues,
): StepValues {
  const given = { ...context, input, results, transactionId: id, stepKey: `${id}:${step}` };
  return given;
}

/** A step that modifies its input or a result must not change what is stored. */
const copyOf = (json: unknown): unknown => (json === undefined ? undefined : toJsonQuickly(json).json);

function storedResults({ steps }: TransactionRecord): Record<string, unknown> {
  const results = {};
  for (const { name, result, lost } of steps) defineResult(results, name, { result: copyOf(result), lost });
  return results;
}

/** Dates are restored asynchronously, so the conditions of such a saga are left to the attempt. */
const hasDates = ({ schema, steps }: TransactionDefinition): boolean =>
  [schema, ...steps.map(({ result, payload }) => result ?? payload)].some(
    (each) => 'keepsDates' in Object(each),
  );
