/**
 * Puts the texts and files of a form into the places that their names give them: `tags`, `tags[]`,
 * `rows[0][photo]` or `rows[0].photo`. What is sent for a declared field and has no place is a problem.
 */
import type { FieldProblem } from '../../../foundation/schema/index.ts';
import { limits } from '../limits.ts';
import { type JsonSchema, schemaAlternativesOf } from '../openapi/json-schema.ts';
import { controlInputOf, type FieldShape, isBlankControl } from './form-controls.ts';
import {
  anyValue,
  type FormEntry,
  FormShapes,
  isIndex,
  memberOf,
  type PlacedEntry,
} from './form-shapes.ts';
import { FormUnion } from './form-unions.ts';

export interface FormReading {
  readonly fields: unknown;
  readonly problems: readonly FieldProblem[];
  /** The paths of the filled entries that a union could drop, by their names. */
  readonly expected: ReadonlyMap<string, readonly string[]>;
}

const nameKey = /^([^[.]+)|\[([^[\]]*)\]|\.([^[.]+)/gy;

/** Returns the keys in a name, or the whole name as one key if it is malformed or too deep. */
function keysOf(name: string): string[] {
  if (name.length > limits.formNameLengthMax) return [name];

  const matches = [...name.matchAll(nameKey)];
  const isWellFormed = matches[0]?.[1] !== undefined && matches.map(([text]) => text).join('') === name;
  if (!isWellFormed || matches.length > limits.formDepthMax) return [name];
  return matches.map(([, first, bracketed, dotted]) => first ?? bracketed ?? dotted ?? '');
}

const descend = (entries: readonly PlacedEntry[] = []): PlacedEntry[] =>
  entries.map((entry) => ({ ...entry, keys: entry.keys.slice(1) }));

const isAllBlank = (entries: readonly FormEntry[]): boolean =>
  entries.every(({ value }) => isBlankControl(value));

export class FormFieldReader {
  readonly #branches: readonly JsonSchema[];
  readonly #isForm: boolean;
  readonly #shapes: FormShapes;
  /** The state of the reading in progress, which is synchronous. */
  #problems: FieldProblem[] = [];
  #expected = new Map<string, readonly string[]>();
  #gapCount = 0;

  /**
   * `isForm` is false for the query of a GET that is not declared as a form. In a form, a required boolean
   * for which nothing is sent is false, and a union at the top level must not drop a field either.
   */
  constructor(root: JsonSchema, isForm: boolean) {
    this.#shapes = new FormShapes(root, isForm);
    this.#branches = schemaAlternativesOf(root, root);
    this.#isForm = isForm;
  }

  /** Whether a name leads into a declared field. */
  isDeclared(name: string): boolean {
    return this.#branches.some((branch) => this.#declaredKeysOf(branch, name) !== undefined);
  }

  /**
   * Returns one reading for each branch of a union, the most likely one first. The schema decides about
   * undeclared names.
   */
  read(entries: readonly FormEntry[]): FormReading[] {
    const declared = this.#branches.length > 1 ? entries.flatMap((entry) => this.#placed(entry) ?? []) : [];
    const declaredNames = new Set(declared.map(({ name }) => name));
    const union = new FormUnion(this.#shapes, this.#branches, declared);

    return union.rankedBranches().map((branch) => {
      this.#problems = [];
      this.#expected = new Map();
      this.#gapCount = 0;
      if (this.#isForm) this.#expect(union, declared);

      const used = new Set(union.withoutSpareControls(branch).map(({ name }) => name));
      const placed = entries
        .filter(({ name }) => used.has(name) || !declaredNames.has(name))
        .map((entry) => {
          const keys = this.#declaredKeysOf(branch, entry.name) ?? [undeclaredKeyOf(entry)];
          return { ...entry, keys, path: keys };
        });

      const fields = { ...union.excludingBlanks(branch), ...this.#members(branch, placed) };
      return { fields, problems: this.#problems, expected: this.#expected };
    });
  }

  /** Places an entry in the first branch that declares it. */
  #placed(entry: FormEntry): PlacedEntry | undefined {
    const keys = this.#branches.map((branch) => this.#declaredKeysOf(branch, entry.name)).find(Boolean);
    return keys && { ...entry, keys, path: keys };
  }

  /** An inner union overrules an outer one, which does not know the inner discriminator. */
  #expect(union: FormUnion, entries: readonly PlacedEntry[]): void {
    for (const { name } of entries) this.#expected.delete(name);
    for (const { name, path } of union.expected) this.#expected.set(name, this.#shapes.stablePartOf(path));
  }

  #declaredKeysOf({ properties = {} }: JsonSchema, name: string): string[] | undefined {
    if (Object.hasOwn(properties, name)) return [name];

    // A declared name may have a dot itself.
    const list = name.endsWith('[]') ? name.slice(0, -2) : name;
    const keys = Object.hasOwn(properties, list) ? [list, ''] : keysOf(name);
    return Object.hasOwn(properties, keys[0] ?? '') ? keys : undefined;
  }

  #members(object: JsonSchema, entries: readonly PlacedEntry[]): Record<string, unknown> {
    const { required = [] } = object;
    const groups = Map.groupBy(entries, ({ keys }) => keys[0] ?? '');

    const members = [...new Set([...required, ...groups.keys()])].map((key) => {
      const shape = this.#shapes.of(memberOf(object, key));
      const own = descend(groups.get(key));
      const value = this.#value(shape, own);
      return [key, value === undefined && required.includes(key) ? this.#requiredValue(shape, own) : value];
    });
    return Object.fromEntries(members.filter(([key, value]) => value !== undefined && key !== '__proto__'));
  }

  /** Returns undefined for a field that was not sent, or was left blank. */
  #value(shape: FieldShape, entries: readonly PlacedEntry[]): unknown {
    if (entries.length === 0) return undefined;

    const nested = entries.filter(({ keys }) => keys.length > 0);
    const hasOnlyItems = nested.every(({ keys }) => keys[0] === '' || isIndex(keys[0]));
    if (shape.list !== undefined && hasOnlyItems) return this.#list(shape, shape.list, entries);
    if (shape.types.includes('any') && nested.length > 0 && hasOnlyItems)
      return this.#list(shape, anyValue, entries);
    if (shape.objects.length > 0 && nested.length === entries.length) return this.#object(shape, entries);

    // A field that has its value loses nothing by a name beside it, such as the `go.x` of an image button.
    const direct = entries.filter(({ keys }) => keys.length === 0).map(({ value }) => value);
    const isComplete = direct.length > 0 && shape.objects.length === 0 && shape.list === undefined;
    const lost = nested.find(({ keys }) => !isComplete || keys[0] === '' || isIndex(keys[0]));
    return lost ? this.#refuse(lost, 'has no place in the input') : controlInputOf(shape, direct);
  }

  #requiredValue(shape: FieldShape, blanks: readonly PlacedEntry[]): unknown {
    const empty = this.#shapes.emptyValue(shape);
    if (empty !== undefined) return empty;

    const [object] = shape.objects;
    const isGroup =
      object !== undefined && shape.types.length === 1 && blanks.every(({ keys }) => keys.length > 0);
    if (isGroup && (this.#isForm || blanks.length > 0)) return this.#members(object, blanks);

    // The schema reports the blank, or gives it a meaning.
    return blanks.some(({ value }) => value === '') ? '' : undefined;
  }

  #object({ objects }: FieldShape, entries: readonly PlacedEntry[]): unknown {
    const unknown = entries.find(({ keys }) => objects.every((each) => !memberOf(each, keys[0] ?? '')));
    if (unknown !== undefined) return this.#refuse(unknown, 'has no place in the input');

    const [first = anyValue] = objects;
    if (objects.length === 1) return this.#group(first, entries);

    const union = new FormUnion(this.#shapes, objects, entries);
    const [branch = first] = union.rankedBranches();
    this.#expect(union, entries);

    // A page also sends the controls of the branches that were not chosen.
    const own = union.withoutSpareControls(branch).filter(({ keys }) => memberOf(branch, keys[0] ?? ''));
    const isFilled = entries.some((entry) =>
      objects.every((each) => !this.#shapes.isUntouched(each, entry)),
    );
    const members = isFilled ? this.#members(branch, own) : this.#group(branch, own);
    return members && { ...union.excludingBlanks(branch), ...members };
  }

  /** Returns undefined for a group of controls that nobody has filled in. */
  #group(object: JsonSchema, entries: readonly PlacedEntry[]): Record<string, unknown> | undefined {
    if (isAllBlank(entries) && !this.#takesBlanks(object, entries)) return undefined;

    // The hidden field of a checkbox is sent for a group that nobody has touched, too.
    const isUntouched = entries.every((entry) => this.#shapes.isUntouched(object, entry));
    if (isUntouched && this.#lacksRequiredValue(object, entries)) return undefined;

    return this.#members(object, entries);
  }

  /** Whether a group of controls that were all left blank makes a complete object with some empty text. */
  #takesBlanks(object: JsonSchema, blanks: readonly PlacedEntry[]): boolean {
    const shapeAt = (key: string): FieldShape => this.#shapes.of(memberOf(object, key));
    const texts = blanks.map(({ keys }) => keys[0] ?? '').filter((key) => shapeAt(key).takesBlank);
    const hasValue = (key: string): boolean =>
      texts.includes(key) || this.#shapes.emptyValue(shapeAt(key)) !== undefined;
    return texts.length > 0 && (object.required ?? []).every(hasValue);
  }

  /** Whether a control that must be filled in was left blank, at any depth. */
  #lacksRequiredValue(object: JsonSchema, entries: readonly PlacedEntry[]): boolean {
    return (object.required ?? []).some((key) => {
      const shape = this.#shapes.of(memberOf(object, key));
      const own = descend(entries.filter(({ keys }) => keys[0] === key));
      if (this.#shapes.emptyValue(shape) !== undefined) return false;

      const isGroup = shape.objects.length > 0 && own.every(({ keys }) => keys.length > 0);
      if (isGroup) return shape.objects.every((each) => this.#lacksRequiredValue(each, own));
      return own.length > 0 && isAllBlank(own) && !shape.takesBlank;
    });
  }

  #list(shape: FieldShape, list: JsonSchema, entries: readonly PlacedEntry[]): unknown {
    const shapeAt = (index: number): FieldShape => this.#shapes.of(list.prefixItems?.[index] ?? list.items);
    if (entries.every(({ keys }) => isIndex(keys[0]))) return this.#numberedItems(shapeAt, entries);

    const unclear = entries.find(({ keys }) => keys.length > 1 || isIndex(keys[0]));
    if (unclear !== undefined) return this.#refuse(unclear, 'needs a number for every item of its list');

    const only = entries.length === 1 ? entries[0]?.value : undefined;
    if (typeof only === 'string' && only !== '') {
      // The text may stand for the whole field: as null, as another branch, or for `z.preprocess`.
      const whole = shape.parse(only);
      const isNamedAsItem = entries[0]?.keys.length === 1;
      if (whole === null || (whole === only && !isNamedAsItem)) return whole;
    }
    if (only === '' && !shapeAt(0).takesBlank) return [];

    const items = entries.flatMap(({ value }, index) => {
      const item = controlInputOf(shapeAt(index), [value]);
      if (item !== undefined) return [item];
      if (shapeAt(index).types.includes('null')) return [null];
      // In a tuple, leaving a blank out would move the later items.
      return list.prefixItems ? [value] : [];
    });
    const hasOnlyEmptyFiles = items.length === 0 && entries.every(({ value }) => value !== '');
    return hasOnlyEmptyFiles ? undefined : items;
  }

  /** Each item keeps its number. Blank items at the end, such as the spare rows of a table, are left out. */
  #numberedItems(shapeAt: (index: number) => FieldShape, entries: readonly PlacedEntry[]): unknown {
    const groups = Map.groupBy(entries, ({ keys }) => Number(keys[0]));
    const items: unknown[] = [];

    for (const [index, group] of [...groups].sort(([a], [b]) => a - b)) {
      const item = this.#value(shapeAt(index), descend(group));
      if (item === undefined && !shapeAt(index).types.includes('null')) continue;

      while (items.length < index) {
        const filler = this.#requiredValue(shapeAt(items.length), []);
        this.#gapCount += 1;
        if (filler === undefined || this.#gapCount > limits.formPartsMax) {
          return this.#refuse(
            group[0] as PlacedEntry,
            `follows item ${items.length}, which is missing or blank`,
          );
        }
        items.push(filler);
      }
      items.push(item ?? null);
    }
    return items;
  }

  /** Returns null as a stand-in for the value, so that the entry is not read again as a blank. */
  #refuse({ name }: FormEntry, message: string): null {
    this.#problems.push({ field: name, message });
    return null;
  }
}

/** A schema that cannot list its fields gets the files of `photos[]` as `photos`. */
export const undeclaredKeyOf = ({ name, value }: FormEntry): string =>
  typeof value !== 'string' && name.endsWith('[]') ? name.slice(0, -2) : name;
