import type { StandardJSONSchemaV1 } from '@standard-schema/spec';
import type { Schema } from '../../foundation/schema/index.ts';

export interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, JsonSchema>>;
  readonly [keyword: string]: unknown;
}

/** What JSON Schema cannot express is described as any value, and a zod `Date` as the text it becomes. */
const libraryOptions = {
  errorMode: 'ignore',
  unrepresentable: 'any',
  override({ zodSchema, jsonSchema }: { zodSchema?: { type?: string }; jsonSchema: object }): void {
    if (zodSchema?.type === 'date') Object.assign(jsonSchema, { type: 'string', format: 'date-time' });
  },
};

/** Returns undefined if the schema does not implement Standard JSON Schema. */
export function jsonSchemaOf(schema: Schema, side: 'input' | 'output'): JsonSchema | undefined {
  const { jsonSchema } = schema['~standard'] as Partial<StandardJSONSchemaV1.Props>;
  return jsonSchema?.[side]({ target: 'draft-2020-12', libraryOptions });
}

/** Follows a reference to one of the definitions of `root`. */
export function resolve(schema: JsonSchema, root: JsonSchema): JsonSchema {
  return root.$defs?.[schema.$ref?.replace('#/$defs/', '') ?? ''] ?? schema;
}
