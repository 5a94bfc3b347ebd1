/**
 * Validating a stored value again would repeat its transforms, and could reject it. So the defaults of absent
 * fields are found by walking the schema. Standard Schema does not support that, so this module reads the
 * internals of zod and valibot schemas.
 */
import { toJson } from './json.ts';
import type { Schema } from './schema.ts';
import { type SchemaNode, schemaDefinitionOf } from './schema-node.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns stored JSON with the defaults of the fields that it lacks, or the same object if it lacks none.
 * An object that is transformed as a whole is left alone, because its stored fields are not the schema's.
 */
export function withSchemaDefaults(schema: Schema | undefined, json: unknown): unknown {
  if (schema === undefined || typeof json !== 'object' || json === null) return json;

  const parts = schemaDefinitionOf(schema);
  const isTransformed =
    Array.isArray(parts.pipe) && parts.pipe.some(({ type }) => type.endsWith('transform'));
  if (isTransformed) return json;

  const inner = parts.innerType ?? parts.wrapped ?? (parts.type === 'pipe' ? parts.out : undefined);
  if (inner !== undefined) return withSchemaDefaults(inner, json);
  if (parts.type === 'intersection')
    return withSchemaDefaults(parts.right, withSchemaDefaults(parts.left, json));

  if (Array.isArray(json)) {
    const items = json.map((item) => withSchemaDefaults(parts.element ?? parts.item, item));
    return items.every((item, index) => item === json[index]) ? json : items;
  }

  const fields = json as Fields;
  const changed = Object.entries(fieldSchemasOf(parts, fields)).flatMap(([name, field]) => {
    const value = Object.hasOwn(fields, name) ? withSchemaDefaults(field, fields[name]) : defaultOf(field);
    return value === undefined || value === fields[name] ? [] : [[name, value]];
  });
  return changed.length === 0 ? json : { ...json, ...Object.fromEntries(changed) };
}

function fieldSchemasOf(parts: SchemaNode, fields: Fields): Readonly<Record<string, SchemaNode>> {
  const ofValues = parts.type === 'record' ? (parts.valueType ?? parts.value) : undefined;
  if (ofValues !== undefined)
    return Object.fromEntries(Object.keys(fields).map((name) => [name, ofValues]));

  const tag = parts.discriminator ?? parts.key;
  if (typeof tag !== 'string') return parts.shape ?? parts.entries ?? {};

  const branches = (parts.options ?? []).map((option) =>
    fieldSchemasOf(schemaDefinitionOf(option), fields),
  );
  return branches.find(({ [tag]: schema }) => schema && outputOf(schema, fields[tag]) !== undefined) ?? {};
}

function defaultOf(schema: SchemaNode): unknown {
  const value = hasDefault(schema) ? outputOf(schema, undefined) : undefined;
  return value === undefined ? undefined : toJson(value).json;
}

/**
 * Whether the schema declares a default. Validating `undefined` cannot tell, because a coercing schema would
 * turn it into "undefined".
 */
function hasDefault(schema: SchemaNode | undefined): boolean {
  if (schema === undefined) return false;

  const parts = schemaDefinitionOf(schema);
  if (parts.type === 'default' || parts.type === 'prefault') return true;
  if (parts.wrapped !== undefined && parts.default !== undefined) return true;
  return hasDefault(parts.innerType ?? parts.wrapped ?? (parts.type === 'pipe' ? parts.in : undefined));
}

/** Returns undefined if the schema refuses the value, throws, or is asynchronous. */
function outputOf(schema: Schema, value: unknown): unknown {
  try {
    const result = schema['~standard'].validate(value);
    if (result instanceof Promise) return void result.catch(() => {});
    return result.issues === undefined ? result.value : undefined;
  } catch {
    return undefined;
  }
}
