import { adaptedSchemaOf } from './adapted-schemas.ts';
import { isObject } from './json.ts';
import type { Schema } from './schema.ts';

export type TransformFunction = (value: unknown) => unknown;

/** An action or a schema in valibot's `pipe`. */
export interface PipeItem {
  readonly kind: string;
  readonly type: string;
  readonly operation?: TransformFunction;
  '~run'(dataset: { typed: true; value: unknown }, config: object): { readonly value: unknown };
}

/** The parts of a valibot schema, or of a zod schema's `def`. Standard Schema itself cannot be inspected. */
export interface SchemaNode extends Schema {
  readonly type?: string;
  readonly coerce?: boolean;
  readonly keepsDates?: boolean;
  readonly def?: SchemaNode;
  readonly innerType?: SchemaNode;
  readonly wrapped?: SchemaNode;
  readonly in?: SchemaNode;
  readonly out?: SchemaNode;
  readonly shape?: Readonly<Record<string, SchemaNode>>;
  readonly entries?: Readonly<Record<string, SchemaNode>>;
  readonly element?: SchemaNode;
  readonly item?: SchemaNode;
  readonly valueType?: SchemaNode;
  readonly value?: SchemaNode;
  readonly left?: SchemaNode;
  readonly right?: SchemaNode;
  readonly items?: readonly SchemaNode[];
  readonly options?: readonly SchemaNode[];
  readonly discriminator?: string;
  readonly key?: unknown;
  readonly catchall?: SchemaNode;
  readonly rest?: SchemaNode;
  readonly pipe?: readonly PipeItem[];
  readonly checks?: readonly { readonly _zod?: { readonly def: { readonly tx?: TransformFunction } } }[];
  readonly transform?: TransformFunction;
  readonly getter?: (value: unknown) => SchemaNode;
  readonly default?: unknown;
}

const definitions = new WeakMap<SchemaNode, SchemaNode>();

export function schemaDefinitionOf(schema: SchemaNode): SchemaNode {
  // A walk also meets plain values, such as the `options` of valibot's `picklist`.
  if (!isObject(schema)) return schema;

  const known = schema.def ?? definitions.get(schema);
  if (known !== undefined) return known;

  const definition = adaptedSchemaOf(schema);
  definitions.set(schema, definition);
  return definition;
}

export const isInspectable = (schema: Schema): boolean =>
  ['zod', 'valibot'].includes(schema['~standard'].vendor);

/** Bounds a walk, because a getter in a recursive schema may create a new schema on every access. */
export const walkedNodesMax = 2_000;
