import { describeProblems, type Schema, validate } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { misuse } from './errors.ts';
import { limits } from './limits.ts';

/** Returns a value as it will be after a restart, so that code behaves the same with and without one. */
export function storable(value: unknown, what: string): unknown {
  if (value === undefined) return undefined;
  // Kysely counts affected rows in bigints, and a step often returns them in passing.
  const text = JSON.stringify(value, (_key, each) => (typeof each === 'bigint' ? numberOf(each) : each));
  if (text === undefined) return undefined;
  if (text.length <= limits.valueLengthMax) return JSON.parse(text);
  throw misuse(`${what} has ${text.length} characters as JSON, and may have ${limits.valueLengthMax}.`);
}

const numberOf = (value: bigint): number | string =>
  Number.isSafeInteger(Number(value)) ? Number(value) : String(value);

/** Rejects with `invalid_argument` if the value does not match. */
export async function validated(schema: Schema | undefined, value: unknown): Promise<unknown> {
  if (schema === undefined) return value;
  const result = await validate(schema, value);
  if (result.problems === undefined) return result.value;
  throw new HoldfastError('invalid_argument', `Invalid input: ${describeProblems(result.problems)}`);
}
