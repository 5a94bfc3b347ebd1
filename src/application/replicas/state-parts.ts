// What `v8.serialize` cannot keep by itself goes into parts, which are put together after it is read. A part
// refers to an object of the state, its shell. It gives that object its contents, if they were nested too
// deeply, or takes its prototype away. 0.11.0 made a part of every object of such a state.

import type { StateInspection } from './state-inspection.ts';

export interface StatePart {
  readonly shell: object;
  readonly isDictionary: boolean;
  /** Keys and values to add to the shell. The keys of a Set are its positions. */
  readonly entries: readonly (readonly [unknown, unknown])[];
}

export interface StateInParts {
  /** The state, without the contents that its parts have. */
  readonly root: unknown;
  readonly parts: readonly StatePart[];
  /** The objects to lock again, if there are any. 0.11.0 ignores them. */
  readonly locked?: Partial<Record<Lock, readonly object[]>>;
}

/** The function of `Object` that has locked an object. */
type Lock = 'freeze' | 'seal' | 'preventExtensions';

const noEntries: StatePart['entries'] = [];

/**
 * Cuts a deep state, such as a long linked list, where its inspection says. The state is not changed: the
 * containers above a cut are copied, and all others are shared. A state that is not deep has no copy.
 */
export function disassembleState(
  state: unknown,
  { cuts, aboveCuts, dictionaries, locked }: StateInspection,
): StateInParts {
  const copies = new Map<unknown, object>();
  if (cuts.size > 0) for (const source of aboveCuts) copies.set(source, emptyLike(source));
  const standInFor = <Value>(value: Value): Value | object => copies.get(value) ?? value;

  const parts: StatePart[] = [];
  for (const [source, shell] of copies as Map<object, object>) {
    const entries = Array.from(
      entriesOf(source),
      ([key, value]) => [standInFor(key), standInFor(value)] as const,
    );
    if (cuts.has(source)) parts.push({ shell, isDictionary: false, entries });
    else for (const [key, value] of entries) add(shell, key, value);
  }

  for (const dictionary of dictionaries)
    parts.push({ shell: standInFor(dictionary), isDictionary: true, entries: noEntries });

  const root = standInFor(state);
  if (locked.size === 0) return { root, parts };

  const byLock: Record<Lock, object[]> = { freeze: [], seal: [], preventExtensions: [] };
  for (const source of locked) byLock[lockOf(source)].push(standInFor(source));
  return { root, parts, locked: byLock };
}

/** Fills the shells, and returns the state. */
export function assembleState({ root, parts, locked = {} }: StateInParts): unknown {
  for (const { shell, isDictionary, entries } of parts) {
    if (isDictionary) Object.setPrototypeOf(shell, null);
    for (const [key, value] of entries) add(shell, key, value);
  }

  for (const object of locked.freeze ?? []) Object.freeze(object);
  for (const object of locked.seal ?? []) Object.seal(object);
  for (const object of locked.preventExtensions ?? []) Object.preventExtensions(object);
  return root;
}

function lockOf(object: object): Lock {
  if (Object.isFrozen(object)) return 'freeze';
  return Object.isSealed(object) ? 'seal' : 'preventExtensions';
}

function add(container: object, key: unknown, value: unknown): void {
  if (container instanceof Map) container.set(key, value);
  else if (container instanceof Set) container.add(value);
  else {
    // An assignment would treat the key `__proto__` as the prototype.
    const property = { value, writable: true, enumerable: true, configurable: true };
    Object.defineProperty(container, key as string, property);
  }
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
