/** Finds the transforms of a zod or valibot schema. */
import type { Schema } from './schema.ts';
import {
  isInspectable,
  type PipeItem,
  type SchemaNode,
  schemaDefinitionOf,
  type TransformFunction,
  walkedNodesMax,
} from './schema-node.ts';

export interface Transform {
  /**
   * A hash of the function's source, which identifies it in storage and in another process. valibot's
   * `rawTransform` hides its function, and has none.
   */
  readonly fingerprint: number | undefined;
  /** The user's function. It is absent where only the fingerprint is known. */
  readonly identity?: TransformFunction | object;
  readonly run?: TransformFunction;
  /** Whether it is a zod codec from text to another kind of value. */
  readonly changesType?: boolean;
}

const isSameTransform = (a: Transform, b: Transform): boolean =>
  a.identity && b.identity ? a.identity === b.identity : a.fingerprint === b.fingerprint;

export const includesTransform = (transforms: readonly Transform[], wanted: Transform): boolean =>
  transforms.some((each) => isSameTransform(each, wanted));

/** Functions with the same source may close over different values, so this justifies only a warning. */
const looksTheSame = (a: Transform, b: Transform): boolean =>
  isSameTransform(a, b) || (a.fingerprint !== undefined && a.fingerprint === b.fingerprint);

/** For each error that a client has received, the schema whose output its data is. */
export const receivedErrorSchemas = new WeakMap<Error, Schema | undefined>();

/** One schema without those within it, in the same terms for both libraries. */
export interface SchemaParts {
  readonly transforms: readonly Transform[];
  /** The schemas that also apply to the whole value. */
  readonly inPlace: readonly SchemaNode[];
  /** The branches of a union. */
  readonly options: readonly SchemaNode[];
  /** Whether something takes over if a value is rejected: another branch of a union, or a `catch`. */
  readonly hasAlternative: boolean;
  readonly fields: ReadonlyMap<string, SchemaNode>;
  /** The schema of all other fields, or of a list's items. */
  readonly rest: SchemaNode | undefined;
}

const partsBySchema = new WeakMap<SchemaNode, SchemaParts>();

export function partsOf(schema: SchemaNode): SchemaParts {
  const known = partsBySchema.get(schema);
  if (known !== undefined) return known;

  const parts = readParts(schemaDefinitionOf(schema));
  partsBySchema.set(schema, parts);
  return parts;
}

function readParts(node: SchemaNode): SchemaParts {
  const pipe: readonly PipeItem[] = Array.isArray(node.pipe) ? node.pipe : [];
  const inPlace = [
    node.innerType,
    node.wrapped,
    node.in,
    node.out,
    node.left,
    node.right,
    lazySchemaOf(node),
  ];
  const rest = [node.element, node.item, node.valueType, node.value, node.catchall, node.rest];
  const fields = Object.entries(node.shape ?? node.entries ?? node.items ?? {});
  const options = Array.isArray(node.options) ? node.options.filter(isSchemaNode) : [];
  const isUnion = node.type !== 'intersect';

  return {
    transforms: [...zodTransformsOf(node), ...pipe.flatMap(valibotTransformsOf)],
    inPlace: [...inPlace, ...pipe, ...(isUnion ? [] : options)].filter(isSchemaNode),
    options: isUnion ? options : [],
    hasAlternative: (isUnion && options.length > 0) || 'catchValue' in node || 'fallback' in node,
    fields: new Map(fields.filter(([, field]) => isSchemaNode(field))),
    rest: rest.find(isSchemaNode),
  };
}

const isSchemaNode = (value: unknown): value is SchemaNode =>
  typeof value === 'object' && value !== null && '~standard' in value;

function lazySchemaOf({ getter }: SchemaNode): SchemaNode | undefined {
  try {
    const schema = getter?.(undefined);
    // The walk cannot wait for an asynchronous getter.
    if (schema instanceof Promise) schema.catch(() => {});
    return schema;
  } catch {
    // valibot's getter may choose a schema by reading the value.
    return undefined;
  }
}

const nonTextTypes: readonly (string | undefined)[] = ['bigint', 'boolean', 'custom', 'date', 'number'];

function zodTransformsOf(node: SchemaNode): Transform[] {
  const { type, transform, checks = [] } = node;
  const changesType = node.in?.type === 'string' && nonTextTypes.includes(node.out?.type);

  // The `overwrite` of a string cannot be told from `trim` and its like, which change nothing a second time.
  const overwrites = type === 'string' ? [] : checks.map((check) => check._zod?.def.tx);
  return [transform, ...overwrites]
    .filter((run) => typeof run === 'function')
    .map((run) => ({ fingerprint: fingerprintOf(run), identity: run, run, changesType }));
}

function valibotTransformsOf(action: PipeItem): Transform[] {
  const identity = action.operation ?? (action.type === 'raw_transform' ? action : undefined);
  if (identity === undefined) return [];

  // The action is run, because its operation may take an item of the value, as that of `mapItems` does.
  const run = async (value: unknown): Promise<unknown> =>
    (await action['~run']({ typed: true, value }, {})).value;
  return [{ fingerprint: action.operation && fingerprintOf(action.operation), identity, run }];
}

const fingerprintOf = (code: object): number =>
  [...String(code)].reduce((hash, character) => (Math.imul(hash, 31) + character.charCodeAt(0)) | 0, 0);

export interface SchemaTransform extends Transform {
  /** `*` stands for every item of a list and every value of a record. */
  readonly path: readonly string[];
}

const transformsBySchema = new WeakMap<Schema, readonly SchemaTransform[]>();

/** Lists a schema's transforms. A recursive schema is followed once. */
export function transformsOf(schema: Schema | undefined): readonly SchemaTransform[] {
  if (schema === undefined || !isInspectable(schema)) return [];

  const known = transformsBySchema.get(schema);
  if (known !== undefined) return known;

  const transforms = collect(schema, [], [], { nodeCount: 0 });
  transformsBySchema.set(schema, transforms);
  return transforms;
}

const walkDepthMax = 32;

function collect(
  schema: SchemaNode,
  path: readonly string[],
  outer: readonly SchemaNode[],
  walk: { nodeCount: number },
): SchemaTransform[] {
  if (outer.includes(schema) || outer.length > walkDepthMax || walk.nodeCount >= walkedNodesMax) return [];
  walk.nodeCount += 1;

  const { transforms, inPlace, options, fields, rest } = partsOf(schema);
  const within = (inner: SchemaNode, ...keys: string[]): SchemaTransform[] =>
    collect(inner, [...path, ...keys], [...outer, schema], walk);
  return [
    ...[...fields].flatMap(([key, field]) => within(field, key)),
    ...(rest === undefined ? [] : within(rest, '*')),
    ...[...inPlace, ...options].flatMap((each) => within(each)),
    ...transforms.map((transform) => ({ ...transform, path })),
  ];
}

/**
 * Returns the transforms that could run on a value of `sender` again in `receiver`: both have one, at any
 * depth, or each has its own copy. With `isRefused`, the very same function does not count.
 */
export function sharedTransformsOf(
  receiver: Schema | undefined,
  sender: Schema | undefined,
  isRefused = false,
): SchemaTransform[] {
  const isShared = (own: Transform, other: Transform): boolean =>
    looksTheSame(own, other) && !(isRefused && includesTransform(transformsOf(sender), own));

  return transformsOf(receiver).filter(
    (own) => !own.changesType && transformsOf(sender).some((other) => isShared(own, other)),
  );
}
