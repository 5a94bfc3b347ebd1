/** Preserves the state of a value that user code may still change. */
import { isObject, isPlainData, type ObjectFields } from '../json.ts';
import { fieldPlacesOf, rootPlaceOf } from './places.ts';

/** Copies plain objects and lists. Other objects are shared with the original. */
export function copyOfPlainData(value: unknown, copies = new Map<unknown, object>()): unknown {
  if (!isObject(value) || !isPlainData(value)) return value;

  const known = copies.get(value);
  if (known !== undefined) return known;

  const copy = (Array.isArray(value) ? [...value] : { ...value }) as ObjectFields;
  copies.set(value, copy);

  // An instance of a class without methods is plain data too.
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype !== Object.getPrototypeOf(copy)) Object.setPrototypeOf(copy, prototype);

  for (const key of Object.keys(copy)) {
    if (isObject(copy[key])) copy[key] = copyOfPlainData(copy[key], copies);
  }
  return copy;
}

/** Lists the keys and values of an object, and of the plain data within it. Bytes are left out. */
export function contentsOf(value: unknown): unknown[] {
  const contents: unknown[] = [];
  const objects = new Set(ArrayBuffer.isView(value) ? [] : [value]);
  for (const object of objects) {
    for (const field of fieldPlacesOf(rootPlaceOf(object))) {
      contents.push(field.key, field.value);
      if (isObject(field.value) && isPlainData(field.value)) objects.add(field.value);
    }
  }
  return contents;
}

export function hasContents(value: unknown, contents: readonly unknown[]): boolean {
  const current = contentsOf(value);
  return (
    current.length === contents.length && current.every((each, index) => Object.is(each, contents[index]))
  );
}
