/** Applies to a record what only the definition in this program knows. */
import type { ServiceContext } from '../../service/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import { currentStep, resume as resumeSaga, settle } from '../core/saga.ts';
import { resume as resumeTwoPhase } from '../core/two-phase.ts';
import type { StepDefinition, TransactionDefinition } from '../define.ts';

export const stepNamed = (
  definition: TransactionDefinition | undefined,
  name: string | undefined,
): StepDefinition | undefined => definition?.steps.find((step) => step.name === name);

/**
 * Marks the steps at the end that have no compensation. Their authors expect nothing to fail after them, so
 * a cancellation must not either. A last remote step counts too, because only its participant knows.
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
  if (draft.kind === 'saga') resumeSaga(draft, nowMs);
  else resumeTwoPhase(draft, nowMs);
  skipExcluded(draft, nowMs, plan);
}

export interface Plan {
  readonly context: ServiceContext;
  readonly definition: TransactionDefinition | undefined;
}

/** Skips steps before an attempt at them is stored, so that a crash cannot make them look attempted. */
export function skipExcluded(draft: TransactionRecord, nowMs: number, { context, definition }: Plan): void {
  while (draft.isLeased && draft.decision === undefined) {
    const step = currentStep(draft);
    const defined = stepNamed(definition, step?.name);
    if (step?.attempts !== 1 || defined?.when === undefined) return;
    try {
      if (defined.when(contextOf(context, draft, step.name))) return;
    } catch {
      // The attempt evaluates the condition again, and records the error.
      return;
    }
    settle(draft, { type: 'skipped' }, nowMs);
  }
}

export function contextOf(context: ServiceContext, record: TransactionRecord, step: string): object {
  const { id, input } = record;
  // Copies, so that a step that modifies them does not change what is stored.
  const own = JSON.parse(JSON.stringify({ input, results: resultsOf(record) }));
  return { ...context, ...own, transactionId: id, stepKey: `${id}:${step}` };
}

export const resultsOf = ({ steps }: TransactionRecord): Record<string, unknown> =>
  Object.fromEntries(steps.flatMap(({ name, result }) => (result === undefined ? [] : [[name, result]])));
