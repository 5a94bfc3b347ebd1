/** Applies to a record what only the definition in this program knows. */
import type { TransactionRecord } from '../core/record.ts';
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
