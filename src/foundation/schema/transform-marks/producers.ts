import { isObject } from '../json.ts';
import type { Schema } from '../schema.ts';
import { isInspectable, type SchemaNode, schemaDefinitionOf } from '../schema-node.ts';

interface PartOutputs {
  /** The objects that the part has produced. */
  readonly objects: ReadonlySet<unknown>;
  /** For each list, the items that the part has produced. */
  readonly lists: ReadonlyMap<unknown, ReadonlySet<unknown>>;
}

/**
 * Finds what a part of a zod or valibot schema has produced within the schema's output. The walk follows the
 * value, so it ends for a recursive schema too. It does not enter a union, or the result of a transform.
 */
export function outputsOfPart(
  whole: Schema | undefined,
  part: Schema | undefined,
  output: unknown,
): PartOutputs {
  const found = { objects: new Set(), lists: new Map<unknown, Set<unknown>>() };
  if (whole === undefined || part === undefined || !isInspectable(whole)) return found;

  const visit = (schema: SchemaNode | undefined, value: unknown): void => {
    if (schema === undefined || !isObject(value)) return;
    if (schema === part) found.objects.add(value);

    const node = schemaDefinitionOf(schema);
    const isTransformed =
      Array.isArray(node.pipe) && node.pipe.some(({ kind }) => kind === 'transformation');
    if (isTransformed) return;

    const item = node.element ?? node.item ?? node.valueType;
    if (item === part) found.lists.set(value, new Set(Object.values(value)));

    const fields = Object.entries(node.shape ?? node.entries ?? {});
    for (const [key, field] of fields) visit(field, value[key]);
    for (const each of Object.values(value)) visit(item, each);
    visit(node.innerType ?? node.wrapped ?? node.getter?.(value), value);
  };

  visit(whole, output);
  return found;
}
