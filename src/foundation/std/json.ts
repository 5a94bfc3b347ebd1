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
 */
export function exactJsonTextOf(
  value: unknown,
  errorOf: (part: string) => Error,
  isStorableText: (text: string) => boolean = () => true,
): string {
  const isStorable = (each: unknown): boolean =>
    typeof each === 'string' ? isStorableText(each) : isJsonValue(each);

  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, converted: unknown) {
    const original = this[key];
    const isOmitted = original === undefined && !Array.isArray(this);
    const isUnchanged = isStorable(original) && original === converted;
    if (isStorableText(key) && (isOmitted || isUnchanged)) return original;

    throw errorOf(key === '' ? 'this value' : `the field ${JSON.stringify(key)}`);
  });
}

function isJsonValue(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value === 'boolean' || Number.isFinite(value);
  if (value === null || Array.isArray(value)) return true;

  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
