/**
 * Stores a transform's result in the payload of an event or a job. A first line names the fields that the
 * reader keeps as they are stored. No value can produce that line, because it is not JSON. For the same
 * reason an earlier release fails to read the payload, and does not transform it again.
 */
import { restoreParsedDates } from '../dates.ts';
import { firstDifferingField } from '../difference.ts';
import { isObject, toJson } from '../json.ts';
import { limits } from '../limits.ts';
import { type FieldProblem, fieldProblemAt, type Schema, type ValidationResult } from '../schema.ts';
import type { SchemaNode } from '../schema-node.ts';
import { type Paths, parseAroundFields, pathKeyOf } from './kept-fields.ts';
import {
  changedResultsOf,
  hasFieldsBeyond,
  isRepeated,
  overlapWith,
  type PassedPlace,
  parseCopy,
  passedPlacesOf,
  refusalOf,
  yieldsResults,
} from './passed-values.ts';
import { pathOf, rootPlaceOf, valueAt, valueAtPath, withValuesAt } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { transformPlacesOf, yieldsItself } from './transform-places.ts';
import { recordedResultAt, type TransformResult } from './transform-results.ts';

const markPrefix = 'transformed ';

export const payloadMarkOf = (keptPaths: Paths): string =>
  keptPaths.length === 0 ? '' : `${markPrefix}${JSON.stringify(keptPaths)}\n`;

export function splitPayloadMark(text: string): { keptPaths: Paths; jsonText: string } {
  if (!text.startsWith(markPrefix)) return { keptPaths: [], jsonText: text };

  const end = text.indexOf('\n');
  return { keptPaths: JSON.parse(text.slice(markPrefix.length, end)), jsonText: text.slice(end + 1) };
}

/** Returns a schema that yields the fields at these paths unchanged, and parses all others. */
export function keepingFields<T>(schema: Schema<unknown, T>, keptPaths: Paths): Schema<unknown, T> {
  if (keptPaths.length === 0) return schema;

  const validate: Schema<unknown, T>['~standard']['validate'] = async (json) => {
    const parsed = await parseAroundFields(schema, json, keptPaths);
    if (parsed.problems !== undefined) {
      return { issues: parsed.problems.map(({ field, message }) => ({ path: [field], message })) };
    }

    const { output } = parsed.value;
    const kept = keptPaths.map((path) => ({
      path,
      value: restoreParsedDates(valueAtPath(json, path), valueAtPath(output, path)),
    }));
    return { value: withValuesAt(output, kept) as T };
  };
  return { '~standard': { version: 1, vendor: 'holdfast', validate } };
}

/** A field that a transform has produced. */
export interface ParsedField {
  readonly path: readonly string[];
  readonly schemas: readonly SchemaNode[];
  /** What the transform was given. It is unknown for a value that was stored in its transformed form. */
  readonly argument: TransformResult['argument'];
}

/**
 * The fields that a transform has produced, and that this schema transforms too, within a union or a `catch`.
 * Those within an object that it transforms as a whole are left out, because that may rename or remove them.
 */
export const parsedFieldsOf = (schema: Schema, given: unknown): ParsedField[] =>
  transformPlacesOf(schema, rootPlaceOf(given))
    .filter(({ outer, hasAlternative }) => hasAlternative && outer === undefined)
    .flatMap(({ place, schemas }) => {
      const result = recordedResultAt(place);
      if (result === undefined) return [];
      return { path: pathOf(place), schemas, argument: result.origin && result.argument };
    });

const droppedMessage =
  'would be missing, because the schema does not keep its transformed value: ' +
  'give the payload a schema for the transformed values';

function hasFieldAt(root: unknown, path: readonly string[]): boolean {
  const key = path.at(-1);
  const holder = valueAtPath(root, path.slice(0, -1));
  return key === undefined || (isObject(holder) && key in holder);
}

/**
 * If a field's checks reject its transformed value, a `catch` or another branch of a union may drop it. A
 * field is lost by its transform only if the schema would have kept it before that transform.
 */
export async function problemsOfDroppedFields(
  schema: Schema,
  fields: readonly ParsedField[],
  given: unknown,
  output: unknown,
): Promise<FieldProblem[]> {
  const dropped = fields.filter(({ path }) => !hasFieldAt(output, path));
  if (dropped.length === 0) return [];

  const asReceived = fields.flatMap(({ path, argument }) =>
    argument ? { path, value: argument.value } : [],
  );
  const parsed = await parseCopy(schema, withValuesAt(given, asReceived));

  // A saga's values have no recorded argument. One that its field accepts unchanged is as good as that.
  const standsForArgument = ({ path, schemas }: ParsedField): boolean =>
    schemas.every((each) => yieldsItself(each, copyOfPlainData(valueAtPath(given, path))));
  const hasAllArguments = fields.every((field) => field.argument !== undefined || standsForArgument(field));

  const isNarrowedAway = ({ path, argument }: ParsedField): boolean =>
    (argument !== undefined || hasAllArguments) && parsed !== undefined && !hasFieldAt(parsed.value, path);

  return dropped
    .filter((field) => !isNarrowedAway(field))
    .slice(0, limits.problemsMax)
    .map(({ path }) => fieldProblemAt(path, droppedMessage));
}

export interface PassedPayload {
  /** What was handed over. It never has the argument of a transform, which may be a secret. */
  readonly handed: unknown;
  readonly keptPaths: Paths;
}

/** Finds the results of transforms that parsing the payload would change again. */
export async function preparePassedPayload(
  schema: Schema,
  passed: unknown,
): Promise<ValidationResult<PassedPayload>> {
  const places = passedPlacesOf(schema, rootPlaceOf(passed));
  const results = places.filter(isRepeated);
  const given = copyOfPlainData(passed);
  if (yieldsResults(results, given, await parseCopy(schema, given))) {
    return { value: { handed: given, keptPaths: [] } };
  }

  const asJson = results.map(({ place }) => ({
    path: pathOf(place),
    value: toJson(valueAt(given, place)).json,
  }));
  const handed = withValuesAt(given, asJson);

  // Only the fields of a handler's input or of another payload are kept. They have a recorded argument.
  const keepable = results.filter(({ argument }) => argument !== undefined);
  const parsed = await parseAroundFields(
    schema,
    handed,
    keepable.map(({ place }) => pathOf(place)),
  );
  if (parsed.problems !== undefined) {
    const explained = parsed.problems.map(({ field, message }) =>
      fieldProblemAt(
        [field],
        `${message} (a payload of transformed values needs a schema for those values)`,
      ),
    );
    return { problems: explained };
  }

  const { output, rejectedKeys } = parsed.value;
  const rejected = keepable.filter(({ place }) => rejectedKeys.has(pathKeyOf(pathOf(place))));
  const changed = [...rejected, ...(await changedResultsOf(results, handed, { value: output }))];
  const isChanged = overlapWith(changed);
  const kept = keepable.filter(({ place }) => isChanged(place));
  const isKept = overlapWith(kept);
  const isTransformedFurther = overlapWith(places.filter(({ fresh }) => fresh.length > 0));

  const cannotBeKept = ({ place }: PassedPlace): boolean => {
    const stored = valueAt(handed, place);
    const reparsed = valueAt(output, place);
    const arrived = restoreParsedDates(stored, reparsed);
    const losesClass = firstDifferingField(arrived, valueAt(given, place), true) !== undefined;
    return losesClass || hasFieldsBeyond(stored, reparsed) || isTransformedFurther(place);
  };
  const refused = changed.find(({ place }) => !isKept(place)) ?? kept.find(cannotBeKept);
  if (refused !== undefined) return refusalOf(refused);

  return { value: { handed, keptPaths: kept.map(({ place }) => pathOf(place)) } };
}
