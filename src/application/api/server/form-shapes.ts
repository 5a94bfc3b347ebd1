/** Answers what the schema of a form declares at a place, and what a control that is sent there means. */
import type { JsonSchema } from '../openapi/json-schema.ts';
import { hasFallback } from '../preprocess.ts';
import {
  type ControlValue,
  controlValueOf,
  type FieldShape,
  fieldShapeOf,
  isBlankControl,
} from './form-controls.ts';

export interface FormEntry {
  readonly name: string;
  readonly value: ControlValue;
}

export interface PlacedEntry extends FormEntry {
  /** The keys that lead from the input to the entry's place. */
  readonly path: readonly string[];
  /** The keys that lead there from the field that is being read. */
  readonly keys: readonly string[];
}

export const anyValue: JsonSchema = {};

export const isIndex = (key = ''): boolean => /^\d+$/.test(key);

export function memberOf(
  { properties = {}, additionalProperties }: JsonSchema,
  key: string,
): JsonSchema | undefined {
  if (Object.hasOwn(properties, key)) return properties[key];

  const isRecord = typeof additionalProperties === 'object' && key !== '' && key !== '__proto__';
  return isRecord ? (additionalProperties as JsonSchema) : undefined;
}

export class FormShapes {
  readonly #root: JsonSchema;
  readonly #hasCheckboxes: boolean;
  readonly #shapes = new Map<JsonSchema, FieldShape>();

  constructor(root: JsonSchema, hasCheckboxes: boolean) {
    this.#root = root;
    this.#hasCheckboxes = hasCheckboxes;
  }

  of(given: JsonSchema | undefined): FieldShape {
    const schema = given || anyValue;
    const shape = this.#shapes.get(schema) ?? fieldShapeOf(schema, this.#root);
    this.#shapes.set(schema, shape);
    return shape;
  }

  /** What it means that nothing was filled in for a field that must have a value. */
  emptyValue({ types, list }: FieldShape): unknown {
    if (list !== undefined) return [];
    if (types.includes('null')) return null;
    return this.#hasCheckboxes && types.join() === 'boolean' ? false : undefined;
  }

  /** Whether some branch of `schema` has a place at `keys`. */
  declares(schema: JsonSchema, keys: readonly string[]): boolean {
    return this.#shapesAt(schema, keys).length > 0;
  }

  /** Whether a control is blank, or is the hidden field that stands for a checkbox that is not ticked. */
  isUntouched(schema: JsonSchema, { keys, value }: PlacedEntry): boolean {
    const isUnticked = (shape: FieldShape): boolean =>
      shape.types.includes('boolean') && controlValueOf(shape, [value]) === false;
    return isBlankControl(value) || this.#shapesAt(schema, keys).some(isUnticked);
  }

  /**
   * Returns the start of a path that validation leaves as it is. The schema of a record's keys may rewrite
   * them, and a fallback may replace a whole object.
   */
  stablePartOf(path: readonly string[]): readonly string[] {
    let schemas = [this.#root];
    for (const [depth, key] of path.entries()) {
      const isNamedIn = ({ list, objects }: FieldShape): boolean =>
        list !== undefined || objects.some(({ properties = {} }) => Object.hasOwn(properties, key));
      const isStable = !schemas.some(hasFallback) && schemas.some((each) => isNamedIn(this.of(each)));
      if (!isStable) return path.slice(0, depth);

      schemas = this.#schemasBelow(schemas, key);
    }
    return path;
  }

  #shapesAt(schema: JsonSchema, keys: readonly string[]): FieldShape[] {
    let schemas = [schema];
    for (const key of keys) schemas = this.#schemasBelow(schemas, key);
    return schemas.map((each) => this.of(each));
  }

  #schemasBelow(schemas: readonly JsonSchema[], key: string): JsonSchema[] {
    return [...new Set(schemas.flatMap((each) => innerSchemasOf(this.of(each), key)))];
  }
}

function innerSchemasOf({ types, list, objects }: FieldShape, key: string): JsonSchema[] {
  const isItem = key === '' || isIndex(key);
  if (isItem && list !== undefined) return [list.prefixItems?.[Number(key)] ?? (list.items || anyValue)];
  if (isItem && types.includes('any')) return [anyValue];
  return objects.map((object) => memberOf(object, key)).filter((member) => member !== undefined);
}
