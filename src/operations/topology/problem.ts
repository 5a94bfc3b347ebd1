/** @internal Something wrong in a config, and where in its data. */
export interface Problem {
  /** Keys from the config's root: `['services', 'echo-a', 'instances']`. */
  readonly path: ConfigPath;
  /** Points at the key rather than at its value. */
  readonly atKey?: boolean | undefined;
  /**
   * True if the problem is in the caller's selection of systems, not in the config, and so has no source
   * location.
   */
  readonly asked?: boolean | undefined;
  /** The problem and its remedy. It is printed after the path and a colon. */
  readonly message: string;
}

export type ConfigPath = readonly (string | number)[];

/** @internal Formats a path, such as `systems[0].services.echo-a.port`. */
export function pathText(path: ConfigPath): string {
  let text = '';
  for (const key of path) {
    if (typeof key === 'number') text += `[${key}]`;
    else if (/^[\w$-]+$/.test(key)) text += text === '' ? key : `.${key}`;
    else text += `[${JSON.stringify(key)}]`;
  }
  return text;
}

/** Formats a value briefly for an error message, without expanding nested data. */
export function describeValue(value: unknown): string {
  if (typeof value === 'string')
    return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}...` : value);
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (value instanceof URL) return value.href;
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'object' && value !== null) return 'an object';
  return String(value);
}
