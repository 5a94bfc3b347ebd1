import {
  type FieldProblem,
  joinTransformMarks,
  type TransformMarks,
} from '../../../foundation/schema/index.ts';
import type { TransactionLog } from '../coordinator/log.ts';
import type { ChildSagaFamily } from '../core/family.ts';
import type { TransactionRecord } from '../core/record.ts';
import { limits } from '../limits.ts';
import type { StoredStepResult } from '../values.ts';
import { readChildSagas, splitIntoBatches } from './rows.ts';

/**
 * Returns the results of a child saga's steps by name. `path` is their location within the parent's result.
 */
export function resultOfChildSaga(
  { steps }: TransactionRecord,
  path: readonly string[] = [],
): StoredStepResult {
  const results = steps.flatMap(({ name, result }) => (result === undefined ? [] : [[name, result]]));
  const lost = steps.flatMap(({ name, lost = [] }) =>
    lost.map(({ field, message }) => ({
      field: [...path, name, field].filter(Boolean).join('.'),
      message,
    })),
  );
  const transforms = joinTransformMarks(steps.map(({ name, transforms }) => [name, transforms]));
  return { result: Object.fromEntries(results), transforms, ...(lost.length > 0 && { lost }) };
}

function settledResultOf(child: TransactionRecord, position: string): StoredStepResult {
  if (child.decision !== 'commit') return { result: { status: 'rejected', reason: child.cause } };

  const { result: value, lost, transforms } = resultOfChildSaga(child, [position, 'value']);
  return {
    result: { status: 'fulfilled', value },
    lost,
    transforms: joinTransformMarks([['value', transforms]]),
  };
}

/** The results of all children, in order. As for any step, a result that is too large is recorded as lost. */
export async function resultsOfAllChildSagas(
  log: TransactionLog,
  family: ChildSagaFamily,
): Promise<StoredStepResult> {
  const results: unknown[] = [];
  const lost: FieldProblem[] = [];
  const marks: [string, TransformMarks | undefined][] = [];
  let length = 0;

  for (const positions of splitIntoBatches([...Array(family.total).keys()], limits.batchLengthMax)) {
    for (const child of await readChildSagas(log, family.id, positions)) {
      const position = String(results.length);
      const own = family.collectsFailures
        ? settledResultOf(child, position)
        : resultOfChildSaga(child, [position]);
      results.push(own.result);
      marks.push([position, own.transforms]);
      for (const problem of own.lost ?? []) lost.push(problem);
      length += JSON.stringify(own.result).length + (JSON.stringify(own.lost)?.length ?? 0);
    }

    if (length > limits.childResultsLengthMax) {
      const message =
        `The results of its ${family.total} children have over ${limits.childResultsLengthMax} characters ` +
        'as JSON: store large values in a table, and return their ids.';
      return { lost: [{ field: '', message }] };
    }
  }
  return { result: results, transforms: joinTransformMarks(marks), ...(lost.length > 0 && { lost }) };
}
