/**
 * Finds the transforms of a zod or valibot schema, so that a value that Holdfast passes from one schema to
 * another does not go through a transform that they share for a second time.
 */
import { firstDifferingField } from './difference.ts';
import { isObject } from './json.ts';
import { encodeOutput } from './output.ts';
import { toJsonQuickly } from './plain-json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from './schema.ts';
import {
  isInspectable,
  type SchemaNode,
  schemaDefinitionOf,
  type TransformFunction,
  walkedNodesMax,
} from './schema-node.ts';

/** In a path, this stands for every item of a list and every value of a record. */
const anyKey = '*';
const walkDepthMax = 32;

export interface SchemaTransform {
  readonly path: readonly string[];
  /** A hash of the function's source, which identifies it where the function itself is not at hand. */
  readonly fingerprint: number;
  readonly run?: TransformFunction | undefined;
}

/** For each error that a client has received, the schema whose output its data is. */
export const receivedErrorSchemas = new WeakMap<Error, Schema | undefined>();

const cache = new WeakMap<Schema, readonly SchemaTransform[]>();

export function transformsOf(schema: Schema | undefined): readonly SchemaTransform[] {
  if (schema === undefined || !isInspectable(schema)) return [];

  const transforms = cache.get(schema) ?? collect(schema, [], [], { nodeCount: 0 });
  cache.set(schema, transforms);
  return transforms;
}

/** The transforms as JSON data, or undefined if there are none. */
export function storableTransformsOf(schema: Schema | undefined): SchemaTransform[] | undefined {
  const transforms = transformsOf(schema).map(({ path, fingerprint }) => ({ path, fingerprint }));
  return transforms.length > 0 ? transforms : undefined;
}

function collect(
  schema: SchemaNode | undefined,
  path: string[],
  outer: readonly Schema[],
  walk: { nodeCount: number },
): SchemaTransform[] {
  if (typeof schema !== 'object' || schema === null || outer.includes(schema)) return [];
  if (outer.length > walkDepthMax || walk.nodeCount >= walkedNodesMax) return [];
  walk.nodeCount += 1;

  const node = schemaDefinitionOf(schema);
  const within = (inner: SchemaNode | undefined, ...keys: string[]): SchemaTransform[] =>
    collect(inner, [...path, ...keys], [...outer, schema], walk);

  const actions = Array.isArray(node.pipe) ? node.pipe : [];
  const functions = [node.transform, ...actions.map(({ operation }) => operation)];
  const options = Array.isArray(node.options) ? node.options : [];
  const inPlace = [node.innerType, node.wrapped, node.in, node.out, node.left, node.right, ...options];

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

const fingerprintOf = (run: TransformFunction): number =>
  [...String(run)].reduce((hash, character) => (Math.imul(hash, 31) + character.charCodeAt(0)) | 0, 0);

const startsWith = (path: readonly string[], start: readonly string[]): boolean =>
  start.every((key, index) => key === path[index]);

function isSameTransform(a: SchemaTransform, b: SchemaTransform): boolean {
  const isSameFunction = a.run && b.run ? a.run === b.run : a.fingerprint === b.fingerprint;
  return isSameFunction && a.path.length === b.path.length && startsWith(a.path, b.path);
}

/** Returns the transforms of a schema that are among `applied`. */
export const repeatedTransformsOf = (
  schema: Schema | undefined,
  applied: readonly SchemaTransform[],
): SchemaTransform[] =>
  transformsOf(schema).filter((own) => applied.some((each) => isSameTransform(own, each)));

/** For each object within a schema's output, returns the transforms that have produced it or its fields. */
export function transformsByObject(
  schema: Schema | undefined,
  output: unknown,
): Map<unknown, SchemaTransform[]> {
  const found = new Map<unknown, SchemaTransform[]>();
  for (const transform of transformsOf(schema)) {
    for (let depth = 0; depth <= transform.path.length; depth++) {
      const relative = { ...transform, path: transform.path.slice(depth) };
      for (const object of valuesAt(output, transform.path.slice(0, depth)).filter(isObject)) {
        found.set(object, [...(found.get(object) ?? []), relative]);
      }
    }
  }
  return found;
}

/**
 * Like `encodeOutput`, for a value that has been through the transforms `applied`. A field for which the
 * schema has only such transforms is checked and stays as it is. One that it transforms further is refused.
 */
export async function encodeTransformedOutput(
  schema: Schema | undefined,
  given: unknown,
  applied: readonly SchemaTransform[],
): Promise<ValidationResult<unknown>> {
  const repeated = repeatedTransformsOf(schema, applied);
  if (repeated.length === 0) return encodeOutput(schema, given);

  const original = toJsonQuickly(given).json;
  const result = await encodeOutput(schema, given);
  if (result.problems !== undefined) return result;

  const others = transformsOf(schema).filter((each) => !repeated.includes(each));
  let { value } = result;
  for (const transform of repeated) {
    const { path } = transform;
    const isCombined = others.some((other) => startsWith(path, other.path) || startsWith(other.path, path));
    if (!isCombined) {
      value = withOriginalAt(path, value, original);
    } else if (await changesValue(transform, original)) {
      return { problems: [fieldProblemAt([...path], 'would pass through the same transform twice')] };
    }
  }
  return { value };
}

export async function changesValue({ path, run }: SchemaTransform, json: unknown): Promise<boolean> {
  for (const value of valuesAt(json, path)) {
    if (value === undefined || value === null) continue;
    if (firstDifferingField(await run?.(value), value, false) !== undefined) return true;
  }
  return false;
}

/** Returns the keys of an object that one key of a transform's path stands for. */
export const keysMatching = (object: object, key: string): string[] =>
  key === anyKey ? Object.keys(object) : [key];

export function valuesAt(value: unknown, [key, ...rest]: readonly string[]): unknown[] {
  if (key === undefined) return [value];
  if (!isObject(value)) return [];
  return (key === anyKey ? Object.values(value) : [value[key]]).flatMap((each) => valuesAt(each, rest));
}

function withOriginalAt([key, ...rest]: readonly string[], value: unknown, original: unknown): unknown {
  if (key === undefined) return original === undefined ? value : original;
  if (!isObject(value) || !isObject(original)) return value;

  for (const each of Object.keys(value)) {
    if (key === anyKey || key === each) value[each] = withOriginalAt(rest, value[each], original[each]);
  }
  return value;
}
