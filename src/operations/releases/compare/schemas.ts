/** Finds the values that one JSON Schema allows and another does not. */
import { isDeepStrictEqual } from 'node:util';
import { type JsonSchema, schemaAlternativesOf } from '../../../application/api/schemas/index.ts';

/** One way in which a value of the writer's schema does not fit the reader's. */
export interface SchemaMismatch {
  /**
   * `absent`: the reader needs a field that may be missing. `type`: a value may have another type.
   * `value`: it may be none of the reader's alternatives. `bound`: it may exceed a limit. `refused`: the
   * reader forbids a field. `ignored`: the reader drops a field. `gone`: an optional field or a value that
   * the reader knows is no longer written. `unknown`: the schemas differ in a rule that cannot be compared.
   */
  readonly kind: 'absent' | 'type' | 'value' | 'bound' | 'refused' | 'ignored' | 'gone' | 'unknown';
  /** The path of the value, such as `input.items[].price`. */
  readonly path: string;
  /**
   * Describes what the writer's schema allows or, for a `bound` mismatch, the limit in the reader's schema.
   */
  readonly detail: string;
}

const lowerBounds = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'];
const upperBounds = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'];
/** The other keywords with which JSON Schema restricts a value. */
const uncomparedKeywords = [
  'allOf',
  'not',
  'if',
  'then',
  'else',
  'contains',
  'minContains',
  'maxContains',
  'uniqueItems',
  'propertyNames',
  'patternProperties',
  'dependentRequired',
  'dependentSchemas',
  'unevaluatedItems',
  'unevaluatedProperties',
  'contentEncoding',
  'contentMediaType',
];

export function schemaMismatchesOf(writer: JsonSchema, reader: JsonSchema, path: string): SchemaMismatch[] {
  return new Comparison(writer, reader).compare(writer, reader, path);
}

class Comparison {
  readonly #writerRoot: JsonSchema;
  readonly #readerRoot: JsonSchema;
  /** The pairs of schemas whose comparison is in progress, to detect cycles in recursive schemas. */
  readonly #open: (readonly [JsonSchema, JsonSchema])[] = [];

  constructor(writerRoot: JsonSchema, readerRoot: JsonSchema) {
    this.#writerRoot = writerRoot;
    this.#readerRoot = readerRoot;
  }

  compare(writerOrReference: JsonSchema, readerOrReference: JsonSchema, path: string): SchemaMismatch[] {
    const writer = targetOf(writerOrReference, this.#writerRoot);
    const reader = targetOf(readerOrReference, this.#readerRoot);
    if (this.#open.some((pair) => pair[0] === writer && pair[1] === reader)) return [];

    this.#open.push([writer, reader]);
    const accepted = alternativesOf(reader, this.#readerRoot);
    const written = alternativesOf(writer, this.#writerRoot);
    // Outside a union, a constant field is no tag, and the other fields still have to match.
    const isUnion = [written, accepted].some(
      (all) => all.filter(({ type }) => type === 'object').length > 1,
    );
    const mismatches = written.flatMap((each) => this.#compareWithClosest(each, accepted, path, isUnion));
    this.#open.pop();
    return [...mismatches, ...alternativesNoLongerWritten(written, accepted, path)];
  }

  #compareWithClosest(
    written: JsonSchema,
    accepted: readonly JsonSchema[],
    path: string,
    isUnion: boolean,
  ): SchemaMismatch[] {
    const ofType = accepted.filter((each) => acceptsType(each, written));
    if (ofType.length === 0) return [{ kind: 'type', path, detail: nameOfType(written) }];

    const candidates = ofType.filter((each) => !('const' in each) || hasSameConstant(each, written));
    if (candidates.length === 0) {
      const detail = 'const' in written ? JSON.stringify(written.const) : `any ${written.type}`;
      return [{ kind: 'value', path, detail }];
    }

    const tagged = candidates.filter((each) => !isUnion || differingTag(written, each) === undefined);
    if (tagged.length === 0) {
      const tag = String(differingTag(written, candidates[0] ?? {}));
      return [
        { kind: 'value', path: `${path}.${tag}`, detail: JSON.stringify(written.properties?.[tag]?.const) },
      ];
    }

    const weightOf = (found: SchemaMismatch[]): number =>
      found.filter(({ kind }) => kind !== 'ignored' && kind !== 'gone').length;
    const outcomes = tagged.map((each) => this.#compareAlike(written, each, path));
    return outcomes.sort((a, b) => weightOf(a) - weightOf(b) || a.length - b.length)[0] ?? [];
  }

  #compareAlike(written: JsonSchema, accepted: JsonSchema, path: string): SchemaMismatch[] {
    const unknown = uncomparedRules(written, accepted).map(
      (detail): SchemaMismatch => ({ kind: 'unknown', path, detail }),
    );
    if (accepted.type === undefined) return unknown;

    const bounds = tighterBounds(written, accepted)
      .map((detail): SchemaMismatch => ({ kind: 'bound', path, detail }))
      .concat(unknown);
    if (accepted.type === 'object') return [...bounds, ...this.#compareFields(written, accepted, path)];
    if (accepted.type === 'array') return [...bounds, ...this.#compareItems(written, accepted, path)];
    return bounds;
  }

  #compareFields(written: JsonSchema, accepted: JsonSchema, path: string): SchemaMismatch[] {
    const writtenFields = new Map(Object.entries(written.properties ?? {}));
    const acceptedFields = new Map(Object.entries(accepted.properties ?? {}));
    const otherWritten = schemaOrNothing(written.additionalProperties);
    const otherAccepted = schemaOrNothing(accepted.additionalProperties);
    const mismatches: SchemaMismatch[] = [];

    for (const name of accepted.required ?? []) {
      const isSupplied = written.required?.includes(name) || 'default' in (acceptedFields.get(name) ?? {});
      if (!isSupplied) mismatches.push({ kind: 'absent', path: `${path}.${name}`, detail: '' });
    }

    for (const [name, field] of acceptedFields) {
      const isNeeded = accepted.required?.includes(name) && !('default' in field);
      if (!isNeeded && !writtenFields.has(name))
        mismatches.push({ kind: 'gone', path: `${path}.${name}`, detail: 'present' });
    }

    for (const [name, field] of writtenFields) {
      const reader = acceptedFields.get(name) ?? otherAccepted;
      const kind = accepted.additionalProperties === false ? 'refused' : 'ignored';
      if (reader === undefined) mismatches.push({ kind, path: `${path}.${name}`, detail: '' });
      else mismatches.push(...this.compare(field, reader, `${path}.${name}`));
    }

    if (otherWritten && otherAccepted)
      mismatches.push(...this.compare(otherWritten, otherAccepted, `${path}.*`));
    return mismatches;
  }

  #compareItems(written: JsonSchema, accepted: JsonSchema, path: string): SchemaMismatch[] {
    const tupleLength = Math.max(written.prefixItems?.length ?? 0, accepted.prefixItems?.length ?? 0);

    // The last index stands for all further items.
    return Array.from({ length: tupleLength + 1 }).flatMap((_, index) => {
      const writer = schemaOrNothing(written.prefixItems?.[index] ?? written.items);
      const reader = schemaOrNothing(accepted.prefixItems?.[index] ?? accepted.items);
      return writer && reader
        ? this.compare(writer, reader, `${path}[${index < tupleLength ? index : ''}]`)
        : [];
    });
  }
}

/** Finds the constants, and the tagged members of a union, that the reader knows and the writer lacks. */
function alternativesNoLongerWritten(
  written: readonly JsonSchema[],
  accepted: readonly JsonSchema[],
  path: string,
): SchemaMismatch[] {
  return accepted.flatMap((known): SchemaMismatch[] => {
    const ofType = written.filter((each) => acceptsType(each, known));
    if (ofType.length === 0) return [];
    if ('const' in known && ofType.every((each) => 'const' in each && !hasSameConstant(each, known)))
      return [{ kind: 'gone', path, detail: JSON.stringify(known.const) }];

    const [tag, ...otherTags] = ofType.map((each) => differingTag(each, known));
    if (tag === undefined || otherTags.includes(undefined)) return [];
    return [
      { kind: 'gone', path: `${path}.${tag}`, detail: JSON.stringify(known.properties?.[tag]?.const) },
    ];
  });
}

/** Returns the reader's rules that differ from the writer's, where neither is known to imply the other. */
function uncomparedRules(written: JsonSchema, accepted: JsonSchema): string[] {
  const hasSameFormat = accepted.format !== undefined && accepted.format === written.format;
  return [...uncomparedKeywords, ...(hasSameFormat ? ['pattern'] : [])].filter(
    (keyword) => accepted[keyword] !== undefined && !isDeepStrictEqual(accepted[keyword], written[keyword]),
  );
}

function targetOf(schema: JsonSchema, root: JsonSchema): JsonSchema {
  if (schema.$ref === '#') return root;
  return root.$defs?.[schema.$ref?.replace('#/$defs/', '') ?? ''] ?? schema;
}

const schemaOrNothing = (value: unknown): JsonSchema | undefined =>
  typeof value === 'object' && value !== null ? (value as JsonSchema) : undefined;

/** Splits a schema into alternatives that each have at most one type and one value. */
function alternativesOf(schema: JsonSchema, root: JsonSchema): JsonSchema[] {
  return schemaAlternativesOf(schema, root).flatMap((choice): JsonSchema[] => {
    const isNever = isDeepStrictEqual(choice.not, {});
    if (isNever) return [];

    const values = 'const' in choice ? [choice.const] : choice.enum;
    if (values !== undefined) return values.map((value) => ({ type: typeOfValue(value), const: value }));
    if (choice.type === undefined) return [choice];
    return [choice.type].flat().map((type) => ({ ...choice, type }));
  });
}

function typeOfValue(value: unknown): string {
  if (value === null) return 'null';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

function acceptsType({ type }: JsonSchema, written: JsonSchema): boolean {
  return type === undefined || type === written.type || (type === 'number' && written.type === 'integer');
}

function nameOfType({ type }: JsonSchema): string {
  if (type === undefined) return 'of any type';
  if (type === 'null') return type;
  return `${/^[aio]/.test(String(type)) ? 'an' : 'a'} ${type}`;
}

const hasSameConstant = (a: JsonSchema, b: JsonSchema): boolean => isDeepStrictEqual(a.const, b.const);

/** The field by which two objects are different members of a discriminated union. */
function differingTag(written: JsonSchema, accepted: JsonSchema): string | undefined {
  return Object.entries(written.properties ?? {}).find(([name, field]) => {
    const other = accepted.properties?.[name];
    return field.const !== undefined && other?.const !== undefined && !hasSameConstant(field, other);
  })?.[0];
}

/**
 * Returns the constraints of the reader's schema that the writer's does not guarantee, such as `maxLength
 * 10`.
 */
function tighterBounds(written: JsonSchema, accepted: JsonSchema): string[] {
  const isImplied = (keyword: string): boolean => {
    const demand = accepted[keyword];
    if (lowerBounds.includes(keyword)) return lowestOf(written, keyword) >= thresholdOf(keyword, demand);
    if (upperBounds.includes(keyword)) return highestOf(written, keyword) <= thresholdOf(keyword, demand);
    if (keyword === 'multipleOf') return Number(written.multipleOf ?? written.const) % Number(demand) === 0;
    if (typeof written.const === 'string')
      return new RegExp(String(accepted.pattern ?? '')).test(written.const);
    return written[keyword] === demand;
  };

  // If there is a format, it is reported instead of the long pattern that accompanies it.
  const textRule = accepted.format === undefined ? 'pattern' : 'format';
  return [...lowerBounds, ...upperBounds, 'multipleOf', textRule]
    .filter((keyword) => accepted[keyword] !== undefined && !isImplied(keyword))
    .map((keyword) => `${keyword} ${accepted[keyword]}`);
}

/** Stands for the distance between an exclusive bound and the nearest value within it. */
const epsilon = 1e-6;

function thresholdOf(keyword: string, bound: unknown): number {
  if (keyword === 'exclusiveMinimum') return Number(bound) + epsilon;
  return keyword === 'exclusiveMaximum' ? Number(bound) - epsilon : Number(bound);
}

/** The lowest number, or length, that a schema allows. */
function lowestOf(schema: JsonSchema, keyword: string): number {
  if ('const' in schema) return sizeOf(schema.const);
  if (!/minimum/i.test(keyword)) return Number(schema[keyword] ?? 0);

  const above = thresholdOf('exclusiveMinimum', schema.exclusiveMinimum ?? -Infinity);
  const lowest = Math.max(Number(schema.minimum ?? -Infinity), above);
  return schema.type === 'integer' ? Math.ceil(lowest) : lowest;
}

function highestOf(schema: JsonSchema, keyword: string): number {
  if ('const' in schema) return sizeOf(schema.const);
  if (!/maximum/i.test(keyword)) return Number(schema[keyword] ?? Infinity);

  const below = thresholdOf('exclusiveMaximum', schema.exclusiveMaximum ?? Infinity);
  const highest = Math.min(Number(schema.maximum ?? Infinity), below);
  return schema.type === 'integer' ? Math.floor(highest) : highest;
}

const sizeOf = (value: unknown): number => (typeof value === 'string' ? value.length : Number(value));
