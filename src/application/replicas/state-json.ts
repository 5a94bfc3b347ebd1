/**
 * The snapshot format of replicated state. It is plain JSON if that can hold the state. Otherwise it starts
 * with a line break, which `JSON.stringify` never writes, and each Set, Map or bigint is a tagged object:
 * `{"$type":"Set","value":[1,2]}`. An object with a `$type` of its own is then tagged too.
 */
const taggedPrefix = '\n';

type Tagged =
  | { readonly $type: 'Set'; readonly value: readonly unknown[] }
  | { readonly $type: 'Map'; readonly value: readonly [unknown, unknown][] }
  | { readonly $type: 'Object'; readonly value: readonly [string, unknown][] }
  | { readonly $type: 'BigInt'; readonly value: string };

interface StateSurvey {
  needsTags: boolean;
  /** The first value that a snapshot changes, such as `state.since (Date)`. */
  changed: string | undefined;
}

export function surveyState(state: unknown): StateSurvey {
  const survey: StateSurvey = { needsTags: false, changed: undefined };
  const path: (string | number)[] = [];

  const visit = (key: string | number, value: unknown): void => {
    path.push(key);
    const kind = changedKindOf(value);
    if (kind !== undefined) survey.changed ??= `${path.join('.')} (${kind})`;
    survey.needsTags ||= isCollection(value) || typeof value === 'bigint';

    if (Array.isArray(value) || isCollection(value)) {
      let index = 0;
      for (const item of value) visit(index++, item);
    } else if (isObject(value) && typeof value.toJSON !== 'function') {
      // A property that is undefined reads the same after JSON has left it out.
      for (const name of Object.keys(value)) if (value[name] !== undefined) visit(name, value[name]);
    }
    path.pop();
  };

  visit('state', state);
  return survey;
}

export function encodeState(state: unknown, { needsTags }: StateSurvey): string {
  return needsTags ? taggedPrefix + JSON.stringify(state, tag) : JSON.stringify(state);
}

export function decodeState(text: string): unknown {
  return text.startsWith(taggedPrefix) ? JSON.parse(text, untag) : JSON.parse(text);
}

function tag(_key: string, value: unknown): unknown {
  if (value instanceof Set) return { $type: 'Set', value: [...value] };
  if (value instanceof Map) return { $type: 'Map', value: [...value] };
  if (typeof value === 'bigint') return { $type: 'BigInt', value: String(value) };
  if (!hasTag(value)) return value;
  return { $type: 'Object', value: Object.entries(value).filter(([, each]) => each !== undefined) };
}

function untag(_key: string, parsed: unknown): unknown {
  if (!hasTag(parsed)) return parsed;
  switch (parsed.$type) {
    case 'Set':
      return new Set(parsed.value);
    case 'Map':
      return new Map(parsed.value);
    case 'BigInt':
      return BigInt(parsed.value);
    case 'Object':
      return Object.fromEntries(parsed.value);
  }
}

const keptClasses: readonly string[] = ['Object', 'Array', 'Set', 'Map'];

/** Names the kind of a value that would not come back from a snapshot as it is. */
function changedKindOf(value: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (value === undefined || typeof value === 'function' || typeof value === 'symbol') return typeof value;
  if (!isObject(value)) return undefined;

  const className: string = Object.getPrototypeOf(value)?.constructor?.name ?? 'Object';
  return keptClasses.includes(className) ? undefined : className;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function isCollection(value: unknown): value is Set<unknown> | Map<unknown, unknown> {
  return value instanceof Set || value instanceof Map;
}

function hasTag(value: unknown): value is Tagged {
  return isObject(value) && Object.hasOwn(value, '$type');
}
