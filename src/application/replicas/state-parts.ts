// Takes a state apart that `v8.serialize` cannot take whole, and puts it together again. Each object becomes
// an empty shell and a list of its contents, which refer to other shells. So nothing is nested deeply, even
// in a long linked list, and an object that the state holds twice is still one object.

import { kindOf, nameOfKind } from './state-values.ts';

export interface StatePart {
  readonly shell: object;
  readonly isDictionary: boolean;
  /** Keys and values. The keys of a Set are its positions. */
  readonly entries: [unknown, unknown][];
}

export interface StateInParts {
  /** The shell of the state, or the whole state if there are no parts. */
  readonly root: unknown;
  readonly parts: readonly StatePart[];
}

/** The way from the state to a value. It is written out only for a value that is reported. */
interface Path {
  readonly parent: Path | undefined;
  readonly key: unknown;
}

/** Copies a state into parts. A class instance, a function or a symbol becomes what JSON makes of it. */
export class StateDisassembly implements StateInParts {
  readonly root: unknown;
  readonly parts: StatePart[] = [];
  /** The first value that was changed, such as `state.owner (Account)`. */
  changed: string | undefined;
  readonly #shells = new Map<unknown, object>();
  readonly #unfilled: { readonly source: object; readonly part: StatePart; readonly path: Path }[] = [];

  constructor(state: unknown) {
    this.root = this.#standInFor(state, { parent: undefined, key: 'state' });
    // The list grows while it is read.
    for (const { source, part, path } of this.#unfilled) this.#fill(part, source, path);
  }

  #fill({ shell, entries }: StatePart, source: object, parent: Path): void {
    const isPlainObject = !(shell instanceof Set || shell instanceof Map || Array.isArray(shell));
    for (const [key, value] of entriesOf(source)) {
      const path = { parent, key };
      const standIn = this.#standInFor(value, path);
      const isLeftOut = isPlainObject && kindOf(value) === 'unstorable';
      if (!isLeftOut) entries.push([this.#standInFor(key, path), standIn]);
    }
  }

  #standInFor(value: unknown, path: Path): unknown {
    const kind = kindOf(value);
    if (kind === 'leaf') return value;
    if (kind === 'instance' || kind === 'unstorable')
      this.changed ??= `${formatPath(path)} (${nameOfKind(value)})`;

    const known = this.#shells.get(value);
    if (known !== undefined) return known;

    const source = kind === 'instance' ? jsonFormOf(value as object) : value;
    const sourceKind = kindOf(source);
    if (sourceKind === 'leaf') return source;
    if (sourceKind === 'unstorable') return null;

    const part = {
      shell: emptyLike(source as object),
      isDictionary: sourceKind === 'dictionary',
      entries: [],
    };
    this.#shells.set(value, part.shell);
    this.parts.push(part);
    this.#unfilled.push({ source: source as object, part, path });
    return part.shell;
  }
}

/** Fills the shells, and returns the state. */
export function assembleState({ root, parts }: StateInParts): unknown {
  for (const { shell, isDictionary, entries } of parts) {
    if (isDictionary) Object.setPrototypeOf(shell, null);
    for (const [key, value] of entries) {
      if (shell instanceof Map) shell.set(key, value);
      else if (shell instanceof Set) shell.add(value);
      // An assignment would treat the key `__proto__` as the prototype.
      else
        Object.defineProperty(shell, key as string, {
          value,
          writable: true,
          enumerable: true,
          configurable: true,
        });
    }
  }
  return root;
}

function entriesOf(source: object): Iterable<[unknown, unknown]> {
  if (source instanceof Map) return source.entries();
  return source instanceof Set ? [...source].entries() : Object.entries(source);
}

function emptyLike(source: object): object {
  if (source instanceof Map) return new Map();
  if (source instanceof Set) return new Set();
  return Array.isArray(source) ? new Array(source.length) : {};
}

/** An instance whose `toJSON` throws is stored as its properties, because it must not stop the replica. */
function jsonFormOf(instance: { toJSON?: unknown }): unknown {
  try {
    return typeof instance.toJSON === 'function' ? instance.toJSON() : instance;
  } catch {
    return instance;
  }
}

function formatPath(path: Path): string {
  const keys: string[] = [];
  for (let step: Path | undefined = path; step !== undefined; step = step.parent) {
    keys.push(typeof step.key === 'object' ? '(key)' : String(step.key));
  }
  return keys.reverse().join('.');
}
