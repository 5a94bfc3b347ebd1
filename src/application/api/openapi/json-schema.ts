import type { StandardJSONSchemaV1 } from '@standard-schema/spec';
import type { Schema } from '../../../foundation/schema/index.ts';

export interface JsonSchema {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly prefixItems?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly enum?: readonly unknown[];
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, JsonSchema>>;
  readonly [keyword: string]: unknown;
}

/** Options for zod and valibot: what JSON Schema cannot express becomes any value, and a `Date` a string. */
const libraryOptions = {
  errorMode: 'ignore',
  unrepresentable: 'any',
  override({ zodSchema, jsonSchema }: { zodSchema?: { type?: string }; jsonSchema: object }): void {
    if (zodSchema?.type === 'date') Object.assign(jsonSchema, { type: 'string', format: 'date-time' });
  },
  overrideSchema: ({ valibotSchema }: { valibotSchema?: { type?: string } }): JsonSchema | undefined =>
    valibotSchema?.type === 'date' ? { type: 'string', format: 'date-time' } : undefined,
};

/** Returns undefined if the schema does not implement Standard JSON Schema. */
export function jsonSchemaOf(schema: Schema, side: 'input' | 'output'): JsonSchema | undefined {
  const { jsonSchema } = schema['~standard'] as Partial<StandardJSONSchemaV1.Props>;
  return jsonSchema?.[side]({ target: 'draft-2020-12', libraryOptions });
}

/** Returns an input's JSON Schema, with the keywords that `annotate` gives each part of a zod schema. */
export function annotatedInputSchemaOf(
  schema: Schema,
  annotate: (zodSchema: object, jsonSchema: JsonSchema) => JsonSchema | undefined,
): JsonSchema | undefined {
  const override = (part: { zodSchema: object; jsonSchema: JsonSchema }): void => {
    libraryOptions.override(part);
    Object.assign(part.jsonSchema, annotate(part.zodSchema, part.jsonSchema));
  };

  const { jsonSchema } = schema['~standard'] as Partial<StandardJSONSchemaV1.Props>;
  return jsonSchema?.input({ target: 'draft-2020-12', libraryOptions: { ...libraryOptions, override } });
}

/** Follows a reference to one of the definitions of `root`. */
export function resolveJsonSchemaReference(schema: JsonSchema, root: JsonSchema): JsonSchema {
  const name = schema.$ref?.replace(/^#\/(\$defs|components\/schemas)\//, '') ?? '';
  return root.$defs?.[name] ?? schema;
}

/** The alternatives of a schema: its unions flattened, and the objects of an intersection merged. */
export function schemaAlternativesOf(
  schema: JsonSchema,
  root: JsonSchema,
  outer: readonly JsonSchema[] = [],
): JsonSchema[] {
  const own = schema.$ref === '#' ? root : resolveJsonSchemaReference(schema, root);
  const isRecursive = outer.includes(own);
  if (isRecursive) return [];

  const inner = (each: JsonSchema): JsonSchema[] => schemaAlternativesOf(each, root, [...outer, own]);
  const merge = (left: JsonSchema, right: JsonSchema): JsonSchema => ({
    ...left,
    ...right,
    properties: { ...left.properties, ...right.properties },
    required: [...new Set([...(left.required ?? []), ...(right.required ?? [])])],
  });

  const union = own.anyOf ?? own.oneOf;
  let choices = union?.flatMap(inner) ?? [own];
  for (const part of own.allOf ?? []) {
    choices = choices.flatMap((left) => inner(part).map((right) => merge(left, right)));
  }
  return choices;
}

/** The JSON types that a schema accepts; `any` if it does not say. */
export function jsonTypesOf(schema: JsonSchema, root: JsonSchema): string[] {
  return schemaAlternativesOf(schema, root).flatMap((choice) => {
    const values = 'const' in choice ? [choice.const] : choice.enum;
    return choice.type ?? values?.map((each) => (each === null ? 'null' : typeof each)) ?? 'any';
  });
}

export const arraySchemaOf = (schema: JsonSchema, root: JsonSchema): JsonSchema | undefined =>
  schemaAlternativesOf(schema, root).find(({ type }) => type === 'array');

export interface SchemaField {
  readonly schema: JsonSchema;
  /** Whether every alternative of the object requires the field. */
  readonly isRequired: boolean;
}

/** The fields of an object, or of a union of objects. */
export function schemaFieldsOf(schema: JsonSchema, root: JsonSchema): Map<string, SchemaField> {
  const branches = schemaAlternativesOf(schema, root).filter(({ type }) => type !== 'null');
  const names = new Set(branches.flatMap(({ properties = {} }) => Object.keys(properties)));

  const fieldOf = (name: string): SchemaField => {
    const all = branches.map(({ properties }) => properties?.[name]).filter((each) => each !== undefined);
    const distinct = [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
    return {
      schema: distinct.length === 1 ? (distinct[0] as JsonSchema) : { anyOf: distinct },
      isRequired: branches.every(({ required = [] }) => required.includes(name)),
    };
  };

  return new Map([...names].map((name) => [name, fieldOf(name)]));
}

/** Whether the schema describes a file or a list of files. A file's `anyOf` lists its media types. */
export const isFileSchema = (schema: JsonSchema, root: JsonSchema): boolean => {
  const isBinary = (each: JsonSchema): boolean =>
    resolveJsonSchemaReference(each, root).format === 'binary' || (each.anyOf ?? []).some(isBinary);
  return isBinary(arraySchemaOf(schema, root)?.items || schema);
};
