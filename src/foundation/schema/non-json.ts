import type { Schema } from './schema.ts';
import { isInspectable, type SchemaNode, schemaDefinitionOf, walkedNodesMax } from './schema-node.ts';

export interface NonJsonField {
  readonly field: string;
  readonly type: string;
}

const nonJsonTypes = new Set(['bigint', 'set', 'map', 'symbol', 'nan', 'file', 'blob']);

/**
 * Finds the fields of a zod or valibot schema that accept (`input`) or produce (`output`) a type that JSON
 * cannot represent. A field that this static check misses is still rejected when a value is sent.
 */
export function nonJsonFields(
  schema: Schema | undefined,
  side: 'input' | 'output',
  name: string,
): NonJsonField[] {
  const found: NonJsonField[] = [];
  const visited = new Set<SchemaNode>();

  const visit = (given: SchemaNode | undefined, field: string): void => {
    if (!given || visited.has(given) || visited.size >= walkedNodesMax) return;
    visited.add(given);

    const node = schemaDefinitionOf(given);
    const type = typeof node.type === 'string' ? node.type : '';
    const isTransformed =
      Array.isArray(node.pipe) && node.pipe.some(({ kind }) => kind === 'transformation');
    if (side === 'input' ? node.coerce : isTransformed) return;

    if (nonJsonTypes.has(type)) {
      found.push({ field, type });
    } else if (type === 'pipe') {
      visit(side === 'input' ? node.in : node.out, field);
    } else if (type.endsWith('object')) {
      for (const [key, child] of fieldsOf(node)) visit(child, `${field}.${key}`);
    } else {
      for (const child of childrenOf(node)) visit(child, field);
    }
  };

  if (schema !== undefined && isInspectable(schema)) visit(schema, name);
  return found;
}

function fieldsOf(node: SchemaNode): [string, SchemaNode][] {
  try {
    return Object.entries(node.shape ?? node.entries ?? {});
  } catch {
    // A getter throws if it refers to a schema that is declared later.
    return [];
  }
}

function childrenOf(node: SchemaNode): (SchemaNode | undefined)[] {
  const { innerType, wrapped, element, item, valueType, items, options } = node;
  return [innerType, wrapped, element, item, valueType, items, options].flat();
}
