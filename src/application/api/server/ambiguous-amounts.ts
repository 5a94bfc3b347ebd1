import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Binding } from '../contract.ts';
import {
  arraySchemaOf,
  type JsonSchema,
  jsonTypesOf,
  schemaAlternativesOf,
} from '../openapi/json-schema.ts';
import { preprocessingOf, textInputSchemaOf } from '../preprocess.ts';

/**
 * Throws if a field that arrives as text has a `z.preprocess` that reads `'5'` and `5` as different amounts.
 * Neither reading is safe, because a typed client's number looks the same as a text that a person has typed.
 */
export function refuseAmbiguousAmounts({ name, operation, hasBody, params }: Binding): void {
  const isJsonBody = hasBody && !operation.form;

  for (const part of ['input', 'headers', 'cookies'] as const) {
    const schema = operation[part];
    const isOnlyPath = part === 'input' && isJsonBody;
    if (schema === undefined || (isOnlyPath && params.length === 0)) continue;

    const root = textInputSchemaOf(schema) ?? {};
    const seen = new Set<JsonSchema>();
    const visit = (each: JsonSchema, path: string): void => {
      if (seen.has(each)) return;
      seen.add(each);

      const choices = [each, ...schemaAlternativesOf(each, root)];
      const [text] = choices.flatMap((choice) => ambiguousTextAt(choice, root) ?? []);
      if (text !== undefined) throw ambiguityError(`${path} of ${name}`, text);
      for (const [key, inner] of innerSchemasOf(each, root)) visit(inner, `${path}.${key}`);
    };

    for (const [key, field] of innerSchemasOf(root, root)) {
      if (!isOnlyPath || params.includes(key)) visit(field, `${part}.${key}`);
    }
  }
}

/** A function that gets the text, or whose field takes no number, has only one reading. */
function ambiguousTextAt(schema: JsonSchema, root: JsonSchema): string | undefined {
  const preprocessing = preprocessingOf(schema, root);
  if (preprocessing === undefined) return undefined;

  const list = arraySchemaOf(schema, root);
  const types = jsonTypesOf(list?.items || schema, root);
  const takesNumber = types.includes('number') || types.includes('integer');
  const getsText =
    types.includes('string') || preprocessing.ignoredTypes.includes(list ? 'array' : 'number');
  return takesNumber && !getsText ? preprocessing.ambiguousText : undefined;
}

const isJsonSchema = (value: unknown): value is JsonSchema => typeof value === 'object' && value !== null;

/** Lists the fields and items of a schema. `*` stands for any item, and for any value of a record. */
function innerSchemasOf(schema: JsonSchema, root: JsonSchema): (readonly [string, JsonSchema])[] {
  return schemaAlternativesOf(schema, root).flatMap((choice) => {
    const { properties = {}, prefixItems = [], items, additionalProperties } = choice;
    const unnamed = [...prefixItems, items, additionalProperties].filter(isJsonSchema);
    return [...Object.entries(properties), ...unnamed.map((each) => ['*', each] as const)];
  });
}

const ambiguityError = (field: string, text: string): HoldfastError =>
  new HoldfastError(
    'invalid_argument',
    `The z.preprocess of ${field} reads '${text}' and ${Number(text)} as different amounts, and a URL ` +
      'or a form cannot tell them apart. Write z.string().transform(…) to get the text.',
  );
