/** Returns undefined if the text is not valid JSON. */
export function jsonOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * @internal Serializes a value that `JSON.parse` gives back as it is. Only undefined fields are left out.
 * Throws `errorOf(part)` for any other value, and for a key or a string that `isStorableText` rejects.
 * Each field is read twice, so a getter must return the same value both times.
 */
export function exactJsonTextOf(
  value: unknown,
  errorOf: (part: string) => Error,
  isStorableText: (text: string) => boolean = () => true,
): string {
  // A replacer could do the same, but it would keep `JSON.stringify` off its fast path.
  const ancestors: object[] = [];
  const check = (each: unknown, key: string | number): void => {
    const isStorable = typeof each === 'string' ? isStorableText(each) : isJsonValue(each);
    if (!isStorable) throw errorAt(key);
    if (typeof each !== 'object' || each === null) return;
    if (ancestors.includes(each)) throw errorAt(key);

    ancestors.push(each);
    if (Array.isArray(each)) for (let index = 0; index < each.length; index++) check(each[index], index);
    else checkFields(each as Record<string, unknown>);
    ancestors.pop();
  };
  const checkFields = (fields: Record<string, unknown>): void => {
    for (const key of Object.keys(fields)) {
      if (!isStorableText(key)) throw errorAt(key);
      const field = fields[key];
      if (field !== undefined) check(field, key);
    }
  };
  const errorAt = (key: string | number): Error =>
    errorOf(key === '' ? 'this value' : `the field ${JSON.stringify(String(key))}`);

  if (value !== undefined) check(value, '');
  return JSON.stringify(value);
}

function isJsonValue(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value === 'boolean' || Number.isFinite(value);
  if (value === null) return true;
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') return false;
  if (Array.isArray(value)) return true;

  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}
