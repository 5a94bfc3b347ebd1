/** Carries the record of a value's transforms through storage, or to another process. */
import { isObject, isPlainData } from '../json.ts';
import { validationLimits } from '../limits.ts';
import type { Schema } from '../schema.ts';
import { type Transform, transformsOf } from '../transforms.ts';
import { fieldPlacesOf, type Place, pathOf, rootPlaceOf } from './places.ts';
import { transformPlacesOf } from './transform-places.ts';
import { recordedResultAt, recordResult } from './transform-results.ts';

/** JSON data in the shape of the value that it describes. */
export interface TransformMarks {
  /** The fingerprints of the transforms that have produced the value itself. */
  readonly own?: readonly number[] | undefined;
  readonly fields?: Readonly<Record<string, TransformMarks>> | undefined;
  /** Replaces `fields` if all fields with a value have the same marks, as a list's items usually do. */
  readonly each?: TransformMarks | undefined;
}

/**
 * Returns undefined if no part of the value is recorded as a transform's result, or the marks are too long.
 * The parts that `schema` transforms are left out, because the schema itself tells of them.
 */
export function transformMarksAt(root: Place, schema?: Schema): TransformMarks | undefined {
  const transformed = new Set(transformPlacesOf(schema, root).map(({ place }) => pathKeyOf(place)));
  const isLeftOut = (place: Place): boolean => transformed.size > 0 && transformed.has(pathKeyOf(place));

  const marks = marksAt(root, new Set(), isLeftOut);
  return marks && JSON.stringify(marks).length <= validationLimits.transformMarksLengthMax
    ? marks
    : undefined;
}

const pathKeyOf = (place: Place): string => JSON.stringify(pathOf(place));

function marksAt(
  place: Place,
  outer: Set<unknown>,
  isLeftOut: (place: Place) => boolean,
): TransformMarks | undefined {
  if (isLeftOut(place)) return undefined;

  const { value } = place;
  const fingerprints = recordedResultAt(place)?.transforms.flatMap(({ fingerprint }) => fingerprint ?? []);
  const own = fingerprints?.length ? fingerprints : undefined;
  if (!isObject(value) || !isPlainData(value) || outer.has(value)) return own && { own };

  outer.add(value);
  const fields = fieldPlacesOf(place)
    .filter((field) => field.value !== null && field.value !== undefined)
    .map((field) => [field.key, marksAt(field, outer, isLeftOut)] as const);
  outer.delete(value);

  const inner = joinTransformMarks(fields);
  return own ? { own, ...inner } : inner;
}

/** Returns the marks of an object or a list, given those of all its fields. */
export function joinTransformMarks(
  fields: readonly (readonly [key: string, marks: TransformMarks | undefined])[],
): TransformMarks | undefined {
  const marked = fields.flatMap(([key, marks]) => (marks === undefined ? [] : [[key, marks] as const]));
  const [first] = marked;
  if (first === undefined) return undefined;

  const isUniform =
    fields.length > 1 && new Set(fields.map(([, marks]) => JSON.stringify(marks))).size === 1;
  return isUniform ? { each: first[1] } : { fields: Object.fromEntries(marked) };
}

/**
 * Records the results that the marks describe, in a copy of the value for which they were made. A fingerprint
 * stands for the functions of `ownSchemas` that have it, or for any such function if there are none.
 */
export function restoreTransformMarks(
  value: unknown,
  marks: TransformMarks | undefined,
  ownSchemas: readonly (Schema | undefined)[] = [],
  root = rootPlaceOf(value),
): Place {
  if (marks !== undefined) restoreAt(root, marks, ownSchemas.flatMap(transformsOf));
  return root;
}

function restoreAt(place: Place, { own, fields, each }: TransformMarks, known: readonly Transform[]): void {
  const transformsWith = (fingerprint: number): Transform[] => {
    const functions = known.filter((transform) => transform.fingerprint === fingerprint);
    return functions.length > 0 ? functions : [{ fingerprint }];
  };
  if (own !== undefined) recordResult(place, own.flatMap(transformsWith));

  for (const field of fieldPlacesOf(place)) {
    const marks = fields !== undefined && Object.hasOwn(fields, field.key) ? fields[field.key] : each;
    if (marks !== undefined) restoreAt(field, marks, known);
  }
}

/** Gives a copy of stored JSON, such as one with dates or defaults, the record of the original. */
export function copyTransformMarks<T>(original: unknown, copy: T): T {
  if (copy !== original) copyRecords(rootPlaceOf(original), rootPlaceOf(copy));
  return copy;
}

function copyRecords(original: Place, copy: Place): void {
  const result = recordedResultAt(original);
  if (result !== undefined) recordResult(copy, result.transforms);

  const originalFields = new Map(fieldPlacesOf(original).map((field) => [field.key, field]));
  for (const field of fieldPlacesOf(copy)) {
    const originalField = originalFields.get(field.key);
    if (originalField !== undefined) copyRecords(originalField, field);
  }
}
