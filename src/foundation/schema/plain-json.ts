import { isObject, type JsonConversionResult, type ObjectFields, toJson } from './json.ts';
import { validationLimits } from './limits.ts';

/** Like `toJson`, and several times faster for plain data. Code for browsers uses the smaller `toJson`. */
export function toJsonQuickly(value: unknown): JsonConversionResult {
  try {
    const json = plainCopy(value, 0);
    if (json !== undefined) return { json, problems: [] };
  } catch {
    // A getter has thrown. `toJson` below reports which field it was.
  }
  return toJson(value);
}

/** Copies plain data. Returns undefined for anything that needs the full checks of `toJson`. */
function plainCopy(value: unknown, depth: number): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (!isObject(value)) return Number.isFinite(value) ? (value as number) + 0 : undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Date.prototype && !Object.hasOwn(value, 'toJSON'))
    return (value as never as Date).toJSON() ?? undefined;
  if (depth >= validationLimits.plainDepthMax || 'toJSON' in value) return undefined;
  if (Array.isArray(value)) {
    const items: unknown[] = [];
    for (const item of value) {
      const each = plainCopy(item, depth + 1);
      if (each === undefined) return undefined;
      items.push(each);
    }
    return items;
  }
  if (prototype !== Object.prototype && prototype !== null) return undefined;
  const copy: ObjectFields = {};
  for (const key of Object.keys(value)) {
    const field = value[key];
    if (field === undefined) continue;
    const each = plainCopy(field, depth + 1);
    if (each === undefined || key === '__proto__') return undefined;
    copy[key] = each;
  }
  return copy;
}
