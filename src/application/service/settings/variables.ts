import type { StandardSchemaV1 } from '@standard-schema/spec';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { parseEnvironment, type Variables } from './environment.ts';
import { isSecretName } from './settings.ts';

/**
 * A service's own environment variables: one Standard Schema for all of them (`z.object({ ... })`), or one
 * for each (`{ RETRIES: variable.integer(1, 9), NAME: z.string() }`).
 */
export type VariablesSchema = StandardSchemaV1 | Readonly<Record<string, StandardSchemaV1>>;

/** The values that a schema yields. */
export type VariablesOf<Schema> = Schema extends StandardSchemaV1
  ? StandardSchemaV1.InferOutput<Schema>
  : { readonly [Name in keyof Schema]: VariablesOf<Schema[Name]> };

/**
 * Checks the environment against a schema. Values are trimmed, and an empty one counts as not set. Throws
 * `invalid_argument` with every mistake, also those in the platform's variables such as `PORT`.
 */
export function readVariables<Schema extends VariablesSchema>(
  schema: Schema,
  variables: Variables,
): VariablesOf<Schema> {
  const given: Variables = Object.fromEntries(
    Object.entries(variables).flatMap(([name, text]) => (text?.trim() ? [[name, text.trim()]] : [])),
  );
  const problems: string[] = [];
  const validate = (each: StandardSchemaV1, input: unknown, name?: string): unknown => {
    const result = each['~standard'].validate(input);
    if (result instanceof Promise) throw new TypeError('A schema of variables must not be asynchronous.');
    if (result.issues === undefined) return result.value;
    for (const { message, path: [key] = [] } of result.issues) {
      problems.push(
        describe(name ?? (typeof key === 'object' ? key.key : key)?.toString(), message, given),
      );
    }
    return undefined;
  };
  try {
    parseEnvironment(variables);
  } catch (error) {
    problems.push((error as Error).message);
  }
  const fields = Object.entries(schema) as [string, StandardSchemaV1][];
  const values =
    '~standard' in schema
      ? validate(schema as StandardSchemaV1, given)
      : Object.fromEntries(fields.map(([name, each]) => [name, validate(each, given[name], name)]));
  if (problems.length > 0) throw new HoldfastError('invalid_argument', problems.join(' '));
  return values as VariablesOf<Schema>;
}

/**
 * Describes an invalid variable in one sentence. The text goes into logs, so it shows neither a secret nor
 * the credentials in a URL.
 */
function describe(name: string | undefined, message: string, given: Variables): string {
  const rule = message.replace(/\.$/, '');
  if (name === undefined) return `${rule}.`;
  const text = given[name];
  const isOwn = rule.startsWith('must be ');
  if (text === undefined) return `${name} is not set${isOwn ? `: it ${rule}` : ` (${rule})`}.`;
  const open = isSecretName(name)
    ? '...'
    : text.replace(/^(\w+:\/\/)?.*@/s, '$1...@').replace(/\?.*=.*/s, '?...');
  const shown = open.slice(0, 80).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');
  if (isOwn) return `${name} ${rule}, not ${JSON.stringify(shown)}.`;
  return `${name}=${JSON.stringify(shown)} is invalid: ${rule.replaceAll(text, () => open)}.`;
}
