import { limits } from './limits.ts';
import { type FieldProblem, fieldProblemAt } from './schema.ts';

type Method = (...args: never[]) => unknown;

/** The type of a value after a round trip through JSON. Types in `Kept` are restored by the receiver. */
export type Json<T, Kept = never> = 0 extends 1 & T
  ? T
  : T extends Kept | string | number | boolean
    ? T
    : T extends { toJSON(): infer Text }
      ? Text
      : T extends bigint | symbol | Method | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
        ? never
        : T extends object
          ? { [Key in keyof T]: Json<T[Key], Kept> }
          : T;

export interface JsonConversionResult {
  /**
   * A copy that JSON represents exactly. Where there is a problem it is an approximation: a bigint is a
   * number or, beyond 2^53, a string; an instance is its own fields; anything else is null or left out.
   */
  readonly json: unknown;
  /** The fields that the copy does not preserve. It is empty if the value can be sent. */
  readonly problems: readonly FieldProblem[];
}

export type ObjectFields = Record<string, unknown>;

export const isObject = (value: unknown): value is ObjectFields =>
  typeof value === 'object' && value !== null;

export const hasToJson = (value: unknown): value is { toJSON(): unknown } =>
  isObject(value) && typeof value.toJSON === 'function' && !ArrayBuffer.isView(value);

/**
 * Converts a value to JSON data and names each field that would change. It never throws. A `Date`, or another
 * object with `toJSON`, becomes the result of that method; an undefined field is left out; and -0 becomes 0.
 * With `dropsMethods`, a class instance that has public fields becomes a plain object with those fields.
 */
export function toJson(value: unknown, dropsMethods = false): JsonConversionResult {
  const problems: FieldProblem[] = [];
  const path: PropertyKey[] = [];
  const ancestors = new Set<unknown>();

  const report = (what: string): undefined => {
    if (problems.length < limits.problemsMax)
      problems.push(fieldProblemAt(path, `JSON cannot represent ${what}`));
  };

  const child = (parent: object, key: string | number): unknown => {
    path.push(key);
    const copy = convert(() => (parent as ObjectFields)[key], parent);
    if (copy === undefined && typeof key === 'number' && (parent as ObjectFields)[key] === undefined) {
      report('undefined in an array: use null');
    }
    path.pop();
    return copy;
  };

  const copyOf = (object: object): unknown => {
    if (Array.isArray(object)) return Array.from(object, (_, index) => child(object, index) ?? null);
    if (ArrayBuffer.isView(object)) return undefined;
    let copy: ObjectFields = {};
    for (const key of Object.keys(object)) {
      const each = child(object, key);
      if (each === undefined) continue;
      // Assigning this key would set the prototype.
      if (key === '__proto__') copy = { ...copy, [key]: each };
      else copy[key] = each;
    }
    return copy;
  };

  const convert = (read: () => unknown, owner: object): unknown => {
    let given: unknown;
    try {
      given = read();
      if (ancestors.has(given)) return report('a circular reference');
      if (given instanceof Date && Number.isNaN(given.getTime())) report('an invalid Date');
    } catch {
      return report('a field whose getter throws');
    }
    if (dropsMethods && typeof given === 'function' && !isPlainData(owner)) return undefined;
    if (!isObject(given)) return scalarOf(given, report);
    if (path.length >= limits.depthMax) return report(`more than ${limits.depthMax} levels`);

    ancestors.add(given);
    try {
      const own = hasToJson(given) ? given.toJSON() : given;
      if (!isObject(own)) return scalarOf(own, report);
      if (!isPlainData(own) && !(dropsMethods && isEntity(own)))
        report(`an instance of ${own.constructor?.name || 'a class'}: convert it to plain data`);
      return copyOf(own);
    } catch {
      return report('an object whose toJSON throws');
    } finally {
      ancestors.delete(given);
    }
  };

  return { json: convert(() => value, {}), problems };
}

function scalarOf(value: unknown, report: (what: string) => undefined): unknown {
  switch (typeof value) {
    case 'number':
      return Number.isFinite(value) ? value + 0 : (report(String(value)) ?? null);
    case 'bigint':
      report('a bigint: convert it to a string or a number');
      return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
    case 'function':
    case 'symbol':
      return report(`a ${typeof value}`);
    default:
      return value;
  }
}

/** Whether an object has public fields and is not built in, unlike a `Map` or an `Error`. */
const isEntity = (object: object): boolean =>
  Object.prototype.toString.call(object) === '[object Object]' && Object.keys(object).length > 0;

/** Whether an object is no more than its own fields: it has no methods, accessors or built-in state. */
export function isPlainData(object: object): boolean {
  let prototype: object | null = Object.getPrototypeOf(object);
  if (prototype === Object.prototype || Array.isArray(object)) return true;
  // The end of the prototype chain is not compared with Object.prototype, because each JavaScript realm has
  // its own Object.prototype.
  for (
    ;
    prototype !== null && Object.getPrototypeOf(prototype);
    prototype = Object.getPrototypeOf(prototype)
  ) {
    if (Reflect.ownKeys(prototype).some((key) => key !== 'constructor')) return false;
  }
  return true;
}
