/** Locates and replaces the parts of a value. */
import { isObject } from '../json.ts';

export interface Place {
  readonly value: unknown;
  /** The object or list that has the value under `key`. The root's holder is made for it. */
  readonly holder: object;
  readonly key: string;
  readonly parent: Place | undefined;
}

export const rootPlaceOf = (value: unknown): Place => ({ value, holder: {}, key: '', parent: undefined });

/** An item that is validated by itself keeps its list as its holder, because a primitive has no identity. */
export const itemAsRootPlace = (list: readonly unknown[], value: unknown): Place => ({
  ...rootPlaceOf(value),
  holder: list,
});

/** Getters are left out, because one may throw. */
export function fieldPlacesOf(parent: Place): Place[] {
  const holder = parent.value;
  if (!isObject(holder)) return [];

  return Object.keys(holder).map((key) => {
    const value: unknown = Object.getOwnPropertyDescriptor(holder, key)?.value;
    return { value, holder, key, parent };
  });
}

export const pathOf = ({ parent, key }: Place): string[] => (parent ? [...pathOf(parent), key] : []);

export const valueAtPath = (root: unknown, path: readonly string[]): unknown =>
  path.reduce((holder, key) => (isObject(holder) ? holder[key] : undefined), root);

/** Returns what another value has at the same path. */
export function valueAt(root: unknown, { parent, key }: Place): unknown {
  if (parent === undefined) return root;

  const holder = valueAt(root, parent);
  return isObject(holder) ? holder[key] : undefined;
}

interface Replacement {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** Copies the objects on the way to each path, because the caller may still use them. */
export function withValuesAt(root: unknown, replacements: readonly Replacement[], depth = 0): unknown {
  const own = replacements.find(({ path }) => path.length === depth);
  if (own !== undefined) return own.value;
  if (replacements.length === 0 || !isObject(root)) return root;

  const byKey = Map.groupBy(replacements, ({ path }) => path[depth]);
  const replace = (each: unknown, key: string): unknown =>
    withValuesAt(each, byKey.get(key) ?? [], depth + 1);
  if (Array.isArray(root)) return root.map((each, index) => replace(each, String(index)));
  return Object.fromEntries(Object.entries(root).map(([key, each]) => [key, replace(each, key)]));
}
