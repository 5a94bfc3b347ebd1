import { hasToJson, isObject, isPlainData } from './json.ts';
import { limits } from './limits.ts';
import type { FieldPath } from './schema.ts';

/**
 * Returns the path of the first field in which `arrived` differs from `sent`. An object with `toJSON` may
 * arrive as the result of that method, and so may a `Date` unless `keepsDates` is set.
 */
export function firstDifferingField(
  sent: unknown,
  arrived: unknown,
  keepsDates: boolean,
): FieldPath | undefined {
  const compare = (left: unknown, right: unknown, depth: number): FieldPath | undefined => {
    if (left === right || Object.is(left, right)) return undefined;
    if (!isObject(left) || depth > limits.depthMax) return [];
    if (
      left instanceof Date &&
      (Number.isNaN(left.getTime()) || (keepsDates && !(right instanceof Date)))
    ) {
      return [];
    }
    if (hasToJson(left))
      return compare(left.toJSON(), hasToJson(right) ? right.toJSON() : right, depth + 1);
    if (!isObject(right) || Array.isArray(left) !== Array.isArray(right)) return [];
    if (!(isPlainData(left) && isPlainData(right)) && left.constructor !== right.constructor) return [];
    if (left instanceof Map || left instanceof Set) {
      return compare([...left], [...(right as unknown as Set<unknown>)], depth + 1);
    }
    for (const key of new Set([...Object.keys(left), ...Object.keys(right)])) {
      const rest = compare(left[key], right[key], depth + 1);
      if (rest !== undefined) return [key, ...rest];
    }
    return undefined;
  };
  return compare(sent, arrived, 0);
}
