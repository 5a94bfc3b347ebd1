/**
 * How inputs, signals and results are stored. A saga's code receives the same value whether or not the
 * process restarted in between.
 */
import {
  describeFieldProblems,
  encodePassedOutput,
  type FieldProblem,
  firstDifferingField,
  type Schema,
  type SchemaTransform,
  toJsonQuickly,
  toStorableTransforms,
  transformsAppliedTo,
  transformsOf,
} from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { TransactionStepRecord } from './core/record.ts';
import { transactionApiMisuseError, truncatedErrorText } from './errors.ts';
import { limits } from './limits.ts';

/**
 * Converts a value to JSON data. Rejects with `invalid_argument` if the value does not match the schema, or
 * would not survive serialisation unchanged. `applied` are the transforms that it has been through.
 */
export async function toStorableValue(
  schema: Schema | undefined,
  value: unknown,
  what: string,
  applied?: readonly SchemaTransform[],
): Promise<unknown> {
  const result = await encodePassedOutput(schema, value, applied);
  if (result.problems !== undefined) {
    throw new HoldfastError('invalid_argument', `Invalid input: ${describeFieldProblems(result.problems)}`);
  }
  const length = JSON.stringify(result.value)?.length ?? 0;
  if (length <= limits.valueLengthMax) return result.value;
  throw transactionApiMisuseError(
    `${what} has ${length} characters as JSON, and may have ${limits.valueLengthMax}.`,
  );
}

/** The transforms that a participant's input has been through. `schema` has produced it, if one has. */
export const inputTransformsOf = (
  schema: Schema | undefined,
  input: unknown,
): SchemaTransform[] | undefined =>
  toStorableTransforms(schema === undefined ? transformsAppliedTo(input) : transformsOf(schema, input));

/**
 * Like `toStorableValue`, for the input that a participant gets from its saga. Transforms of another process
 * are known only by their source, which is not enough to leave one out. So a second change is refused.
 */
export async function toStorableActionInput(
  schema: Schema | undefined,
  value: unknown,
  applied: readonly SchemaTransform[] = [],
): Promise<unknown> {
  const input = await toStorableValue(schema, value, 'The input');
  if (applied.length === 0) return input;

  const path = firstDifferingField(
    await toStorableValue(schema, value, 'The input', applied),
    input,
    false,
  );
  if (path === undefined) return input;
  throw new HoldfastError(
    'invalid_argument',
    `${['input', ...path].join('.')} would pass through the same transform twice: remove it from the ` +
      "action's schema.",
  );
}

export type StoredStepResult = Pick<TransactionStepRecord, 'result' | 'lost'>;

/**
 * Never rejects, because the step has had its effect and its return value is often incidental. Fields that
 * cannot be stored are listed, so that `setStepResultProperty` makes reading them throw.
 */
export async function toStorableStepResult(
  schema: Schema | undefined,
  value: unknown,
): Promise<StoredStepResult> {
  try {
    if (isVast(value)) throw transactionApiMisuseError(`It has more than ${limits.valueLengthMax} fields.`);
    if (schema !== undefined) return { result: await toStorableValue(schema, value, 'It') };
    const { json, problems } = toJsonQuickly(value);
    // Only fields that end up empty count as lost. A bigint is stored as a number or a string, and a class
    // instance as its own fields, if it has any.
    const lost = problems.filter(({ field }) => isEmpty(at(json, pathOf(field))));
    return { result: await toStorableValue(undefined, json, 'It'), ...(lost.length > 0 && { lost }) };
  } catch (error) {
    return { lost: [{ field: '', message: truncatedErrorText(error) }] };
  }
}

/** Sets `results[name]`. Reading a field that was lost throws an error that names it. */
export function setStepResultProperty(
  results: object,
  name: string,
  { result, lost = [] }: StoredStepResult,
): void {
  if (result !== undefined) {
    Object.defineProperty(results, name, {
      value: result,
      enumerable: true,
      configurable: true,
      writable: true,
    });
  }
  for (const problem of lost) {
    const path = [name, ...pathOf(problem.field)];
    const parent = at(results, path.slice(0, -1));
    if (typeof parent !== 'object' || parent === null) continue;
    const get = (): never => {
      throw transactionApiMisuseError(describeUnstoredResultFields(name, [problem]));
    };
    Object.defineProperty(parent, path.at(-1) as string, { get, enumerable: false, configurable: true });
  }
}

export const describeUnstoredResultFields = (step: string, lost: readonly FieldProblem[]): string =>
  `The result of ${step} was not stored in full: ${describeFieldProblems(lost)}`;

const pathOf = (field: string): string[] => (field === '' ? [] : field.split('.'));

const at = (value: unknown, path: readonly string[]): unknown =>
  path.reduce((each, key) => Object.getOwnPropertyDescriptor(Object(each), key)?.value, value);

const isEmpty = (json: unknown): boolean =>
  json === undefined || json === null || (typeof json === 'object' && Object.keys(json).length === 0);

/** Whether a value is too large to copy, as an object graph that refers to sockets can be. */
function isVast(value: unknown): boolean {
  const ancestors = new Set<unknown>();
  let count = 0;
  const visit = (each: unknown): boolean => {
    if (++count > limits.valueLengthMax) return true;
    if (typeof each !== 'object' || each === null || ancestors.has(each)) return false;
    if ('toJSON' in each || ArrayBuffer.isView(each)) return false;
    ancestors.add(each);
    const isOver = Object.keys(each).some((key) => visit(at(each, [key])));
    ancestors.delete(each);
    return isOver;
  };
  return visit(value);
}
