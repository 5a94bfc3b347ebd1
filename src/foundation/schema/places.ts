/** Finds and replaces the values at a path. */
import { isObject } from './json.ts';

/** In a pattern, this stands for every item of a list and every value of a record. */
export const anyKey = '*';

export interface Place {
  readonly path: readonly string[];
  /** The object or list that has the value under the last key of the path. */
  readonly holder: object | undefined;
  readonly value: unknown;
}

export function placesAt(root: unknown, pattern: readonly string[]): Place[] {
  let places: Place[] = [{ path: [], holder: undefined, value: root }];
  for (const wanted of pattern) {
    places = places.flatMap(({ path, value: holder }) => {
      if (!isObject(holder)) return [];

      const keys = wanted === anyKey ? Object.keys(holder) : [wanted];
      return keys.map((key) => ({ path: [...path, key], holder, value: holder[key] }));
    });
  }
  return places;
}

export const matchesPattern = (path: readonly string[], pattern: readonly string[]): boolean =>
  path.length === pattern.length && pattern.every((key, index) => key === anyKey || key === path[index]);

export const valueAt = (root: unknown, path: readonly string[]): unknown =>
  path.reduce((value, key) => (isObject(value) ? value[key] : undefined), root);

/** Copies the objects on the way to each path, because the caller may still use them. */
export function withValuesAt(
  root: unknown,
  replacements: readonly Pick<Place, 'path' | 'value'>[],
  depth = 0,
): unknown {
  const own = replacements.find(({ path }) => path.length === depth);
  if (own !== undefined) return own.value;
  if (replacements.length === 0 || !isObject(root)) return root;

  const byKey = Map.groupBy(replacements, ({ path }) => path[depth]);
  const replace = (each: unknown, key: string): unknown =>
    withValuesAt(each, byKey.get(key) ?? [], depth + 1);
  if (Array.isArray(root)) return root.map((each, index) => replace(each, String(index)));
  return Object.fromEntries(Object.entries(root).map(([key, each]) => [key, replace(each, key)]));
}
