/** The pieces of an OpenAPI document that the descriptions of requests and of responses share. */
import type { Schema } from '../../../foundation/schema/index.ts';
import type { FileTransferLimits } from '../contract.ts';
import type { OpenApiComponent, SchemaDirection } from './components.ts';
import type { JsonSchema } from './json-schema.ts';

/** Adds one of an operation's schemas to the document. `part` says which one, such as `input`. */
export type OpenApiSchemaRegistrar = (
  schema: Schema,
  side: SchemaDirection,
  part: string,
) => OpenApiComponent;

export const stringSchema = { type: 'string' };

export function objectSchema(
  properties: Record<string, object>,
  required = Object.keys(properties),
): JsonSchema {
  return { type: 'object', properties: properties as Record<string, JsonSchema>, required };
}

const fields = { type: 'array', items: objectSchema({ field: stringSchema, message: stringSchema }) };

/** The default body of an error response. */
export const errorResponseJsonSchema = objectSchema({
  error: objectSchema({ code: stringSchema, message: stringSchema, fields }, ['code', 'message']),
});

export function describeOpenApiFileBody({ types = ['*/*'], bytesMax }: FileTransferLimits): {
  description: string;
  content: object;
} {
  const entries = types.map((type) => [type, { schema: { type: 'string', format: 'binary' } }]);
  return {
    description: `A file of at most ${bytesMax} bytes`,
    content: Object.fromEntries(entries),
  };
}

/** The fields of an object schema, each as OpenAPI describes a header or a parameter. */
export function describeOpenApiParameters({ schema }: OpenApiComponent): [string, object][] {
  const { properties = {}, required = [] } = schema;
  return Object.entries(properties).map(([name, field]) => [
    name,
    { required: required.includes(name), schema: field },
  ]);
}
