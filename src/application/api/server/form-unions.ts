/**
 * Finds the branch of a union of objects that a form means. A page sends the controls of all branches, so the
 * filled ones decide. The schema still takes its first valid branch and ignores that branch's unknown fields,
 * so the validated input is checked for the filled entries afterwards.
 */
import { type Schema, transformsOf } from '../../../foundation/schema/index.ts';
import type { JsonSchema } from '../openapi/json-schema.ts';
import { type ControlValue, controlValueOf } from './form-controls.ts';
import { type FormShapes, memberOf, type PlacedEntry } from './form-shapes.ts';

export class FormUnion {
  readonly #shapes: FormShapes;
  readonly #branches: readonly JsonSchema[];
  readonly #entries: readonly PlacedEntry[];
  readonly #valuesByKey = new Map<string, ControlValue[]>();
  readonly #untouched: ReadonlySet<PlacedEntry>;
  /** The branches that no discriminator excludes. */
  readonly #possible: readonly JsonSchema[];
  /** The filled entries of the possible branches, which must arrive. */
  readonly expected: readonly PlacedEntry[];

  constructor(shapes: FormShapes, branches: readonly JsonSchema[], entries: readonly PlacedEntry[]) {
    this.#shapes = shapes;
    this.#branches = branches;
    this.#entries = entries;
    for (const [key, group] of Map.groupBy(entries, ({ keys }) => keys[0] ?? '')) {
      const values = group.map(({ value }) => value);
      this.#valuesByKey.set(key, values);
    }

    this.#possible = branches.filter((each) => this.#agreesWithLiterals(each) && !this.#lacksTag(each));

    const isUntouchedIn = (branch: JsonSchema, entry: PlacedEntry): boolean =>
      shapes.declares(branch, entry.keys) && shapes.isUntouched(branch, entry);
    this.#untouched = new Set(
      entries.filter((entry) => branches.some((each) => isUntouchedIn(each, entry))),
    );

    const isFilledIn = (branch: JsonSchema, entry: PlacedEntry): boolean =>
      shapes.declares(branch, entry.keys) && !shapes.isUntouched(branch, entry);
    this.expected = entries.filter((entry) => this.#possible.some((branch) => isFilledIn(branch, entry)));
  }

  /** Returns all branches, the most likely one first. */
  rankedBranches(): JsonSchema[] {
    const withPlacesFor = (entries: readonly PlacedEntry[]): JsonSchema[] =>
      this.#possible.filter((branch) => entries.every(({ keys }) => this.#shapes.declares(branch, keys)));

    const ranked = [withPlacesFor(this.#entries), withPlacesFor(this.expected), this.#possible];
    return [...new Set([...ranked.flat(), ...this.#branches])];
  }

  /** Returns the entries without the controls of other branches that nobody has touched. */
  withoutSpareControls(branch: JsonSchema): PlacedEntry[] {
    return this.#entries.filter(
      (entry) => !this.#untouched.has(entry) || this.#shapes.declares(branch, entry.keys),
    );
  }

  /**
   * Returns the blanks of other branches that are passed on with the fields of `branch`. An earlier branch
   * would be valid without its optional field, and so be taken, but rejects that field's blank.
   */
  excludingBlanks(branch: JsonSchema): Record<string, ''> {
    if (branch.additionalProperties === false || this.expected.length === 0) return {};

    const earlier = this.#branches.slice(0, this.#branches.indexOf(branch));
    const isExcluding = (key: string): boolean => {
      const declaring = earlier.filter((each) => memberOf(each, key) !== undefined);
      const isOptional = declaring.some(({ required = [] }) => !required.includes(key));
      return isOptional && !declaring.some((each) => this.#shapes.of(memberOf(each, key)).takesBlank);
    };

    const keys = this.#entries
      .filter(({ keys, value }) => keys.length === 1 && value === '')
      .map(({ keys: [key = ''] }) => key)
      .filter((key) => memberOf(branch, key) === undefined && isExcluding(key));
    return Object.fromEntries(keys.map((key) => [key, '']));
  }

  #agreesWithLiterals(branch: JsonSchema): boolean {
    return [...this.#valuesByKey].every(([key, values]) => {
      const shape = this.#shapes.of(memberOf(branch, key));
      if (shape.listedValues === undefined) return true;

      const meant = controlValueOf(shape, values);
      return meant === undefined || shape.listedValues.includes(meant);
    });
  }

  /** Whether the branch requires a discriminator that was not sent, such as a ticked checkbox. */
  #lacksTag(branch: JsonSchema): boolean {
    return (branch.required ?? []).some((key) => {
      const shape = this.#shapes.of(memberOf(branch, key));
      const isShared = this.#branches.some((other) => other !== branch && memberOf(other, key));
      if (shape.listedValues === undefined || !isShared) return false;

      const isSent = controlValueOf(shape, this.#valuesByKey.get(key) ?? []) !== undefined;
      return !isSent && !shape.listedValues.includes(this.#shapes.emptyValue(shape));
    });
  }
}

/** Returns a check for whether the validated input lacks a place, where no transform can have moved it. */
export function createLostPlaceCheck(
  schema: Schema | undefined,
): (input: unknown, path: readonly string[]) => boolean {
  const hasKnownTransforms = ['zod', 'valibot'].includes(schema?.['~standard'].vendor ?? '');
  if (!hasKnownTransforms) return () => false;

  const transforms = transformsOf(schema);
  return (input, path) => {
    let value = input;
    for (const [depth, key] of path.entries()) {
      const outer = path.slice(0, depth);
      if (key === '' || typeof value !== 'object' || value === null) return false;

      const ownKey = Array.isArray(value) ? String(Number(key)) : key;
      if (!Object.hasOwn(value, ownKey)) return !transforms.some((each) => mayApplyTo(each.path, outer));
      value = (value as Record<string, unknown>)[ownKey];
    }
    return false;
  };
}

/** Keys may lie between those of the transform's path, because that lists one level of a recursive schema. */
function mayApplyTo(transformPath: readonly string[], path: readonly string[]): boolean {
  let matchedCount = 0;
  for (const key of path) {
    const wanted = transformPath[matchedCount];
    if (wanted === key || wanted === '*') matchedCount += 1;
  }
  return matchedCount === transformPath.length;
}
