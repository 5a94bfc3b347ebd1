/** Converts the stored results of a saga's steps into the values that the saga's code receives. */
import {
  copyTransformMarks,
  decodeOutput,
  markAsTransformed,
  restoreTransformMarks,
  type Schema,
  toJsonQuickly,
  withSchemaDefaults,
} from '../../../foundation/schema/index.ts';
import { childSagasOf, type SettledChild } from '../children/define.ts';
import type { TransactionRecord } from '../core/record.ts';
import type { StepDefinition, TransactionDefinition } from '../define.ts';
import { setStepResultProperty } from '../values.ts';

type Results = Record<string, unknown>;

/** A step that modifies its input or a result must not change what is stored. */
export const cloneJson = (json: unknown): unknown =>
  json === undefined ? undefined : toJsonQuickly(json).json;

/** The results with their dates still as strings. */
export function storedStepResults(
  definition: TransactionDefinition | undefined,
  record: TransactionRecord,
): Results {
  const results = {};
  for (const { name, result, lost, transforms } of record.steps) {
    const copy = cloneJson(result);
    if (transforms !== undefined)
      restoreTransformMarks(copy, transforms, sourceSchemasOf(definition, name));
    setStepResultProperty(results, name, { result: copy, lost });
  }

  for (const { step, holder } of stepsIn(definition, results)) {
    const stored = Object.getOwnPropertyDescriptor(holder, step.name);
    if (stored === undefined) continue;

    const schema = step.result ?? step.payload;
    if (schema !== undefined && 'value' in stored) {
      stored.value = copyTransformMarks(stored.value, withSchemaDefaults(schema, stored.value));
    }
    if (step.currentName !== undefined) delete holder[step.name];
    Object.defineProperty(holder, nameInCode(step), stored);
  }
  return results;
}

/** The schemas of a saga whose values a step can have returned. Without a step, all of them. */
function sourceSchemasOf(
  saga: TransactionDefinition | undefined,
  stepName?: string,
): (Schema | undefined)[] {
  const schemas = [saga?.schema];
  for (const { name, result, payload, children } of saga?.steps ?? []) {
    schemas.push(...sourceSchemasOf(children?.saga));
    if (name === stepName) break;
    schemas.push(result ?? payload);
  }
  return schemas;
}

export async function stepResultsOf(
  definition: TransactionDefinition | undefined,
  record: TransactionRecord,
): Promise<Results> {
  const results = storedStepResults(definition, record);

  for (const { step, holder } of stepsIn(definition, results)) {
    const schema = step.result ?? step.payload;
    const value = stepResultOf(holder, step);
    if (schema === undefined || value === undefined) continue;

    const decoded = copyTransformMarks(value, await decodeOutput(schema, value));
    markAsTransformed(schema, decoded);
    holder[nameInCode(step)] = decoded;
  }
  return results;
}

/**
 * Restoring dates is asynchronous, so the `when` conditions of a saga with dates are evaluated only when the
 * step runs.
 */
export function transactionHasDateFields(definition: TransactionDefinition): boolean {
  const schemas = [definition.schema, ...definition.steps.map(({ result, payload }) => result ?? payload)];
  return (
    schemas.some((schema) => 'keepsDates' in Object(schema)) ||
    childSagasOf(definition).some(transactionHasDateFields)
  );
}

/** Yields each step of a saga and of its children, with the object that has its result. */
function* stepsIn(
  definition: TransactionDefinition | undefined,
  holder: Results,
): Generator<{ readonly step: StepDefinition; readonly holder: Results }> {
  for (const step of definition?.steps ?? []) {
    yield { step, holder };
    if (step.children === undefined) continue;

    const { saga, collectFailures } = step.children;
    for (const child of [stepResultOf(holder, step) ?? []].flat()) {
      const settled = (
        collectFailures ? child : { status: 'fulfilled', value: child }
      ) as SettledChild<Results>;
      if (settled.status === 'fulfilled') yield* stepsIn(saga, settled.value);
    }
  }
}

const nameInCode = ({ name, currentName }: StepDefinition): string => currentName ?? name;

/**
 * The value is read through its property descriptor, because a result that could not be stored has a getter
 * that throws. Such a result reads as undefined.
 */
export const stepResultOf = (results: Results, step: StepDefinition): unknown =>
  Object.getOwnPropertyDescriptor(results, nameInCode(step))?.value;
