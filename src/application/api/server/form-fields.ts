/**
 * Puts the texts and files of a form into the places that their names give them: `tags`, `tags[]`,
 * `rows[0][photo]` or `rows[0].photo`. What is sent for a declared field and has no place is a problem.
 */
import type { FieldProblem } from '../../../foundation/schema/index.ts';
import { limits } from '../limits.ts';
import { type JsonSchema, schemaAlternativesOf } from '../openapi/json-schema.ts';
import {
  type ControlValue,
  controlValueOf,
  type FieldShape,
  fieldShapeOf,
  isBlankControl,
  listedValuesOf,
} from './form-controls.ts';

export interface FormEntry {
  readonly name: string;
  readonly value: ControlValue;
}

/** An entry with the keys that lead from the field that is being read to its place. */
interface PlacedEntry extends FormEntry {
  readonly keys: readonly string[];
}

export interface FormReading {
  readonly fields: unknown;
  readonly problems: readonly FieldProblem[];
}

const anyValue: JsonSchema = {};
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

const isIndex = (key = ''): boolean => /^\d+$/.test(key);
const isAllBlank = (entries: readonly FormEntry[]): boolean =>
  entries.every(({ value }) => isBlankControl(value));

function memberOf(
  { properties = {}, additionalProperties }: JsonSchema,
  key: string,
): JsonSchema | undefined {
  if (Object.hasOwn(properties, key)) return properties[key];

  const isRecord = typeof additionalProperties === 'object' && key !== '' && key !== '__proto__';
  return isRecord ? (additionalProperties as JsonSchema) : undefined;
}

export class FormFieldReader {
  readonly #root: JsonSchema;
  readonly #branches: readonly JsonSchema[];
  readonly #hasCheckboxes: boolean;
  readonly #shapes = new Map<JsonSchema, FieldShape>();
  /** The state of the reading in progress, which is synchronous. */
  #problems: FieldProblem[] = [];
  #gapCount = 0;

  /** With `hasCheckboxes`, a required boolean for which nothing is sent is false. */
  constructor(root: JsonSchema, hasCheckboxes: boolean) {
    this.#root = root;
    this.#branches = schemaAlternativesOf(root, root);
    this.#hasCheckboxes = hasCheckboxes;
  }

  /** Whether a name leads into a declared field. */
  isDeclared(name: string): boolean {
    return this.#branches.some((branch) => this.#declaredKeysOf(branch, name) !== undefined);
  }

  /** Returns one reading for each branch of a union. The schema decides about undeclared names. */
  read(entries: readonly FormEntry[]): FormReading[] {
    return this.#branches.map((branch) => {
      this.#problems = [];
      this.#gapCount = 0;

      const placed = entries.map((entry) => ({
        ...entry,
        keys: this.#declaredKeysOf(branch, entry.name) ?? [undeclaredKeyOf(entry)],
      }));
      return { fields: this.#members(branch, placed), problems: this.#problems };
    });
  }

  /**
   * Returns the filled entries that are missing from the validated input, although a branch of a union that
   * the form can mean declares them. A union without a discriminator takes its first valid branch.
   */
  droppedByUnion(entries: readonly FormEntry[], input: object): FormEntry[] {
    if (this.#branches.length < 2) return [];

    const dropped = this.#branches.flatMap((branch) => {
      const declared = entries
        .map((entry) => ({ ...entry, keys: this.#declaredKeysOf(branch, entry.name) ?? [] }))
        .filter(({ keys, value }) => keys.length > 0 && !isBlankControl(value));
      const isMeant = this.#agreesWithLiterals(branch, declared);
      return isMeant ? declared.filter(({ keys }) => !Object.hasOwn(input, keys[0] ?? '')) : [];
    });
    return entries.filter((entry) => dropped.some(({ name }) => name === entry.name));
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
      const shape = this.#shapeOf(memberOf(object, key));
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
    return lost ? this.#refuse(lost, 'has no place in the input') : controlValueOf(shape, direct);
  }

  /** What it means that nothing was filled in for a field that must have a value. */
  #emptyValue({ types, list }: FieldShape): unknown {
    if (list !== undefined) return [];
    if (types.includes('null')) return null;
    return this.#hasCheckboxes && types.join() === 'boolean' ? false : undefined;
  }

  #requiredValue(shape: FieldShape, blanks: readonly PlacedEntry[]): unknown {
    const empty = this.#emptyValue(shape);
    if (empty !== undefined) return empty;

    const [object] = shape.objects;
    const isGroup =
      object !== undefined && shape.types.length === 1 && blanks.every(({ keys }) => keys.length > 0);
    if (isGroup && (this.#hasCheckboxes || blanks.length > 0)) return this.#members(object, blanks);

    // The schema reports the blank, or gives it a meaning.
    return blanks.some(({ value }) => value === '') ? '' : undefined;
  }

  #object({ objects }: FieldShape, entries: readonly PlacedEntry[]): unknown {
    const unknownIn = (object: JsonSchema): PlacedEntry[] =>
      entries.filter(({ keys }) => memberOf(object, keys[0] ?? '') === undefined);

    const unknown = entries.find(({ keys }) => objects.every((each) => !memberOf(each, keys[0] ?? '')));
    if (unknown !== undefined) return this.#refuse(unknown, 'has no place in the input');

    const agreeing = objects.filter((each) => this.#agreesWithLiterals(each, entries));
    const object =
      agreeing.find((each) => unknownIn(each).length === 0) ?? agreeing[0] ?? objects[0] ?? anyValue;
    if (isAllBlank(entries) && !this.#takesBlanks(object, entries)) return undefined;

    // The hidden field of a checkbox is sent for a group that nobody has touched, too.
    const isUntouched = entries.every(({ keys, value }) => this.#isUntouched(object, keys, value));
    if (isUntouched && this.#lacksRequiredValue(object, entries)) return undefined;

    // A page also sends the controls of the branches that were not chosen.
    return this.#members(
      object,
      entries.filter(({ keys }) => memberOf(object, keys[0] ?? '') !== undefined),
    );
  }

  #agreesWithLiterals(object: JsonSchema, entries: readonly PlacedEntry[]): boolean {
    return entries.every(({ keys: [key = ''], value }) => {
      const member = memberOf(object, key) ?? anyValue;
      const meant = controlValueOf(this.#shapeOf(member), [value]);
      return meant === undefined || listedValuesOf(member)?.includes(meant) !== false;
    });
  }

  /** Whether a group of controls that were all left blank makes a complete object with some empty text. */
  #takesBlanks(object: JsonSchema, blanks: readonly PlacedEntry[]): boolean {
    const shapeAt = (key: string): FieldShape => this.#shapeOf(memberOf(object, key));
    const texts = blanks.map(({ keys }) => keys[0] ?? '').filter((key) => shapeAt(key).takesBlank);
    const hasValue = (key: string): boolean =>
      texts.includes(key) || this.#emptyValue(shapeAt(key)) !== undefined;
    return texts.length > 0 && (object.required ?? []).every(hasValue);
  }

  #isUntouched(
    schema: JsonSchema | undefined,
    [key, ...rest]: readonly string[],
    value: ControlValue,
  ): boolean {
    if (isBlankControl(value)) return true;

    const shape = this.#shapeOf(schema);
    if (key === undefined)
      return shape.types.includes('boolean') && controlValueOf(shape, [value]) === false;

    const inner = shape.list ? [shape.list.items] : shape.objects.map((each) => memberOf(each, key));
    return inner.some((each) => this.#isUntouched(each, rest, value));
  }

  /** Whether a control that must be filled in was left blank, at any depth. */
  #lacksRequiredValue(object: JsonSchema, entries: readonly PlacedEntry[]): boolean {
    return (object.required ?? []).some((key) => {
      const shape = this.#shapeOf(memberOf(object, key));
      const own = descend(entries.filter(({ keys }) => keys[0] === key));
      if (this.#emptyValue(shape) !== undefined) return false;

      const isGroup = shape.objects.length > 0 && own.every(({ keys }) => keys.length > 0);
      if (isGroup) return shape.objects.every((each) => this.#lacksRequiredValue(each, own));
      return own.length > 0 && isAllBlank(own) && !shape.takesBlank;
    });
  }

  #list(shape: FieldShape, list: JsonSchema, entries: readonly PlacedEntry[]): unknown {
    const shapeAt = (index: number): FieldShape => this.#shapeOf(list.prefixItems?.[index] ?? list.items);
    if (entries.every(({ keys }) => isIndex(keys[0]))) return this.#numberedItems(shapeAt, entries);

    const unclear = entries.find(({ keys }) => keys.length > 1 || isIndex(keys[0]));
    if (unclear !== undefined) return this.#refuse(unclear, 'needs a number for every item of its list');

    const only = entries.length === 1 ? entries[0]?.value : undefined;
    if (only === 'null' && shape.parse(only) === null) return null;
    if (only === '' && !shapeAt(0).takesBlank) return [];

    const items = entries.flatMap(({ value }, index) => {
      const item = controlValueOf(shapeAt(index), [value]);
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

  #shapeOf(given: JsonSchema | undefined): FieldShape {
    const schema = given || anyValue;
    const shape = this.#shapes.get(schema) ?? fieldShapeOf(schema, this.#root);
    this.#shapes.set(schema, shape);
    return shape;
  }
}

/** A schema that cannot list its fields gets the files of `photos[]` as `photos`. */
export const undeclaredKeyOf = ({ name, value }: FormEntry): string =>
  typeof value !== 'string' && name.endsWith('[]') ? name.slice(0, -2) : name;
