import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { TemporalValue } from '../std/index.ts';
import { limits } from './limits.ts';

/** A schema of any library that implements Standard Schema, such as zod or valibot. */
export type Schema<Input = unknown, Output = Input> = StandardSchemaV1<Input, Output>;

/** What a schema accepts; `void` if there is no schema. */
export type InputOf<S> = S extends Schema ? StandardSchemaV1.InferInput<S> : Nothing;

/** What code may pass where a schema accepts `T`: a Temporal value or a Date may stand for any text. */
export type HandedOver<T> = T | WithTemporalValues<T>;

type WithTemporalValues<T> = T extends string
  ? string extends T
    ? T | TemporalValue | Date
    : T
  : T extends Date | Blob | ((...args: never[]) => unknown)
    ? T
    : T extends readonly [unknown, ...unknown[]]
      ? { [Index in keyof T]: WithTemporalValues<T[Index]> }
      : T extends readonly (infer Item)[]
        ? WithTemporalValues<Item>[]
        : T extends object
          ? { [Key in keyof T]: WithTemporalValues<T[Key]> }
          : T;

/** What a schema yields; `void` if there is no schema. */
export type OutputOf<S> = S extends Schema ? StandardSchemaV1.InferOutput<S> : Nothing;

/**
 * The `void` type. Unlike `undefined`, it lets a caller omit an argument and a function omit its `return`.
 */
type Nothing = ReturnType<() => void>;

export interface FieldProblem {
  /** The path of the field, such as `items.0.quantity`. It is empty for the value as a whole. */
  readonly field: string;
  readonly message: string;
  /** The `publicDetails` of the schema's issue, such as a code to translate. */
  readonly details?: unknown;
}

export type ValidationResult<T> =
  { readonly value: T; readonly problems?: undefined } | { readonly problems: readonly FieldProblem[] };

export function isSchema(value: unknown): value is Schema {
  return typeof (value as Partial<Schema> | null | undefined)?.['~standard']?.validate === 'function';
}

export type FieldPath = readonly PropertyKey[];

export const issuePathOf = ({ path = [] }: StandardSchemaV1.Issue): FieldPath =>
  path.map((part) => (typeof part === 'object' ? part.key : part));

/** The problems are bounded in number and length, because they may be sent to a client. */
export const fieldProblemsOf = (issues: readonly StandardSchemaV1.Issue[]): FieldProblem[] =>
  issues.slice(0, limits.problemsMax).map((issue) => ({
    ...fieldProblemAt(issuePathOf(issue), issue.message),
    ...('publicDetails' in issue && { details: issue.publicDetails }),
  }));

export const fieldProblemAt = (path: FieldPath, message: string): FieldProblem => ({
  field: path.map(String).join('.').slice(0, limits.textLengthMax),
  message: message.slice(0, limits.textLengthMax),
});

/** Formats the first few problems as one line. */
export function describeFieldProblems(problems: readonly FieldProblem[]): string {
  const shown = problems.slice(0, 5).map(({ field, message }) => {
    // Drops zod's "Invalid input" prefix, because callers begin their own messages with it.
    const text = message.replace(/^Invalid input(: |$)/, '') || 'does not match';
    return field ? `${field}: ${text}` : text;
  });
  return shown.join('; ') + (problems.length > shown.length ? '; and more' : '');
}
