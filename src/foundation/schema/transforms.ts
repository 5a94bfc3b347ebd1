/**
 * Finds the transforms of a zod or valibot schema, so that a value that Holdfast passes from one schema to
 * another does not go through a transform that they share for a second time.
 */
import { anyKey, placesAt } from './places.ts';
import type { Schema } from './schema.ts';
import {
  isInspectable,
  type SchemaNode,
  schemaDefinitionOf,
  type TransformFunction,
  walkedNodesMax,
} from './schema-node.ts';

const walkDepthMax = 32;

export interface SchemaTransform {
  readonly path: readonly string[];
  /** A hash of the function's source, which identifies it where the function itself is not at hand. */
  readonly fingerprint: number;
  readonly run?: TransformFunction | undefined;
}

/** For each error that a client has received, the schema whose output its data is. */
export const receivedErrorSchemas = new WeakMap<Error, Schema | undefined>();

interface SchemaWalk {
  /** The value that decides how far the walk follows a recursive schema. */
  readonly value?: unknown;
  nodeCount: number;
  isRecursive: boolean;
}

const cache = new WeakMap<Schema, { transforms: readonly SchemaTransform[]; isRecursive: boolean }>();

/** A recursive schema is followed as deep as `value` reaches, and without a value only once. */
export function transformsOf(schema: Schema | undefined, value?: unknown): readonly SchemaTransform[] {
  if (schema === undefined || !isInspectable(schema)) return [];

  let known = cache.get(schema);
  if (known === undefined) {
    const walk = { nodeCount: 0, isRecursive: false };
    const transforms = collect(schema, [], [], walk);
    known = { transforms, isRecursive: walk.isRecursive };
    cache.set(schema, known);
  }

  const dependsOnValue = known.isRecursive && known.transforms.length > 0 && value !== undefined;
  return dependsOnValue
    ? collect(schema, [], [], { value, nodeCount: 0, isRecursive: true })
    : known.transforms;
}

/** The transforms as JSON data, or undefined if there are none. */
export function toStorableTransforms(
  transforms: readonly SchemaTransform[],
): SchemaTransform[] | undefined {
  return transforms.length > 0
    ? transforms.map(({ path, fingerprint }) => ({ path, fingerprint }))
    : undefined;
}

function collect(
  schema: SchemaNode | undefined,
  path: string[],
  outer: readonly Schema[],
  walk: SchemaWalk,
): SchemaTransform[] {
  if (typeof schema !== 'object' || schema === null || walk.nodeCount >= walkedNodesMax) return [];
  if (outer.includes(schema) || outer.length > walkDepthMax) {
    walk.isRecursive = true;
    if (placesAt(walk.value, path).every(({ value }) => value === undefined)) return [];
  }
  walk.nodeCount += 1;

  const node = schemaDefinitionOf(schema);
  const within = (inner: SchemaNode | undefined, ...keys: string[]): SchemaTransform[] =>
    collect(inner, [...path, ...keys], [...outer, schema], walk);

  const actions = Array.isArray(node.pipe) ? node.pipe : [];
  const functions = [node.transform, ...actions.map(({ operation }) => operation)];
  const options = Array.isArray(node.options) ? node.options : [];
  const inPlace = [
    node.innerType,
    node.wrapped,
    node.in,
    node.out,
    node.left,
    node.right,
    lazySchemaOf(node),
    ...options,
  ];

  return [
    ...Object.entries(node.shape ?? node.entries ?? node.items ?? {}).flatMap(([key, each]) =>
      within(each, key),
    ),
    ...within(node.element ?? node.item ?? node.valueType ?? node.value, anyKey),
    ...inPlace.flatMap((each) => within(each)),
    ...functions.flatMap((run) =>
      typeof run === 'function' ? { path, run, fingerprint: fingerprintOf(run) } : [],
    ),
  ];
}

function lazySchemaOf({ getter }: SchemaNode): SchemaNode | undefined {
  try {
    return getter?.(undefined);
  } catch {
    // valibot's getter may choose a schema by reading the value.
    return undefined;
  }
}

const fingerprintOf = (run: TransformFunction): number =>
  [...String(run)].reduce((hash, character) => (Math.imul(hash, 31) + character.charCodeAt(0)) | 0, 0);

const startsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((key, index) => key === path[index]);

export const isSameFunction = (a: SchemaTransform, b: SchemaTransform): boolean =>
  a.run && b.run ? a.run === b.run : a.fingerprint === b.fingerprint;

const isSameTransform = (a: SchemaTransform, b: SchemaTransform): boolean =>
  isSameFunction(a, b) && a.path.length === b.path.length && startsWith(a.path, b.path);

/** Returns the transforms of a schema that are among `applied`. */
export const repeatedTransformsOf = (
  schema: Schema | undefined,
  applied: readonly SchemaTransform[],
): SchemaTransform[] =>
  transformsOf(schema).filter((own) => applied.some((each) => isSameTransform(own, each)));

/** Whether a transform other than those `repeated` applies to the same field, a part of it, or its holder. */
export function isTransformedFurther(
  { path }: SchemaTransform,
  all: readonly SchemaTransform[],
  repeated: readonly SchemaTransform[],
): boolean {
  return all
    .filter((other) => startsWith(path, other.path) || startsWith(other.path, path))
    .some((other) => !repeated.some((each) => isSameTransform(each, other)));
}
