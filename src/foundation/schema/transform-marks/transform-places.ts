/** Walks a value and its schema together, to find the parts of the value that the schema transforms. */
import { firstDifferingField } from '../difference.ts';
import { isObject } from '../json.ts';
import { limits } from '../limits.ts';
import type { Schema } from '../schema.ts';
import { type SchemaNode, schemaDefinitionOf, walkedNodesMax } from '../schema-node.ts';
import {
  includesTransform,
  partsOf,
  type SchemaParts,
  type Transform,
  transformsOf,
} from '../transforms.ts';
import { fieldPlacesOf, type Place } from './places.ts';

export interface TransformPlace {
  readonly place: Place;
  /** The schemas that may parse this place. Each branch of a union has its own. */
  readonly schemas: readonly SchemaNode[];
  readonly transforms: readonly Transform[];
  /** The nearest place around this one that is transformed too. */
  readonly outer: TransformPlace | undefined;
  /** Whether a union or a `catch` is around this place. */
  readonly hasAlternative: boolean;
}

/** Outer places come before those within them. Missing values and `null` are left out. */
export function transformPlacesOf(schema: Schema | undefined, root: Place): TransformPlace[] {
  const found: TransformPlace[] = [];

  const visit = (
    place: Place,
    schemas: SchemaNode[],
    { outer, hasAlternative }: Pick<TransformPlace, 'outer' | 'hasAlternative'>,
    depth = 0,
  ): void => {
    if (schemas.length === 0 || place.value === undefined || place.value === null) return;
    if (depth > limits.depthMax) return;

    const parts = partsThatApply(schemas, place.value);
    const transforms = distinctTransformsOf(parts);
    const own = transforms.length > 0 ? { place, schemas, transforms, outer, hasAlternative } : undefined;
    if (own !== undefined) found.push(own);

    if (parts.every(({ fields, rest }) => fields.size === 0 && rest === undefined)) return;

    const around = {
      outer: own ?? outer,
      hasAlternative: hasAlternative || parts.some((each) => each.hasAlternative),
    };
    for (const field of fieldPlacesOf(place)) {
      visit(field, schemasOfField(parts, field.key), around, depth + 1);
    }
  };

  if (schema !== undefined && hasTransforms(schema))
    visit(root, [schema], { outer: undefined, hasAlternative: false });
  return found;
}

const hasTransforms = (schema: Schema): boolean => transformsOf(schema).length > 0;

function partsThatApply(schemas: readonly SchemaNode[], value: unknown): SchemaParts[] {
  const reached = new Set(schemas);
  const applying: SchemaParts[] = [];
  for (const schema of reached) {
    const parts = partsOf(schema);
    applying.push(parts);
    if (reached.size > walkedNodesMax) break;

    for (const inner of parts.inPlace) reached.add(inner);
    for (const option of matchingOptionsOf(parts, value)) reached.add(option);
  }
  return applying;
}

function distinctTransformsOf(parts: readonly SchemaParts[]): Transform[] {
  const distinct: Transform[] = [];
  for (const { transforms } of parts) {
    for (const transform of transforms) {
      if (!includesTransform(distinct, transform)) distinct.push(transform);
    }
  }
  return distinct;
}

function schemasOfField(parts: readonly SchemaParts[], key: string): SchemaNode[] {
  const schemas: SchemaNode[] = [];
  for (const { fields, rest } of parts) {
    const schema = fields.get(key) ?? rest;
    if (schema !== undefined && hasTransforms(schema)) schemas.push(schema);
  }
  return schemas;
}

/** Returns the branches of a union that have transforms and may have produced the value. */
function matchingOptionsOf({ options }: SchemaParts, value: unknown): readonly SchemaNode[] {
  if (options.length === 0) return options;

  const possible = options.filter((option) => hasTagsOf(option, value));
  // If a branch without transforms yields the value as it is, nothing shows that it has been transformed.
  const isPlain = possible.some((option) => !hasTransforms(option) && yieldsItself(option, value));
  return isPlain ? [] : possible.filter(hasTransforms);
}

const tagTypes: readonly (string | undefined)[] = ['literal', 'enum', 'picklist'];

function hasTagsOf(option: SchemaNode, value: unknown): boolean {
  for (const [key, field] of partsOf(option).fields) {
    const isTag = tagTypes.includes(schemaDefinitionOf(field).type) && !hasTransforms(field);
    if (isTag && !(isObject(value) && yieldsItself(field, value[key]))) return false;
  }
  return true;
}

export function yieldsItself(schema: SchemaNode, value: unknown): boolean {
  try {
    const result = schema['~standard'].validate(value);
    if (!(result instanceof Promise))
      return !result.issues && !firstDifferingField(result.value, value, false);

    // The walk cannot wait for an asynchronous check.
    result.catch(() => {});
  } catch {
    // A check may throw on a value that belongs to another branch.
  }
  return false;
}
