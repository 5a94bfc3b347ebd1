// Which values a snapshot of replicated state keeps as they are.

import { inspect, types } from 'node:util';

const containerPrototypes: ReadonlySet<unknown> = new Set(
  [Object, Array, Set, Map].map(({ prototype }) => prototype),
);

const leafPrototypes: ReadonlySet<unknown> = new Set(
  [
    ...[Date, RegExp, ArrayBuffer, DataView, Buffer],
    ...[Int8Array, Int16Array, Int32Array, BigInt64Array, Float16Array, Float32Array, Float64Array],
    ...[Uint8Array, Uint8ClampedArray, Uint16Array, Uint32Array, BigUint64Array],
  ].map(({ prototype }) => prototype),
);

export type ValueKind =
  /** A primitive, or a built-in object that holds no other values. */
  | 'leaf'
  | 'container'
  /** An object without a prototype, which `v8.serialize` would give one. */
  | 'dictionary'
  /** A snapshot cannot bring back its class. */
  | 'instance'
  /** A function or a symbol. */
  | 'unstorable';

export function kindOf(value: unknown): ValueKind {
  if (typeof value === 'function' || typeof value === 'symbol') return 'unstorable';
  if (typeof value !== 'object' || value === null) return 'leaf';
  if (types.isProxy(value)) return 'instance';

  const prototype = Object.getPrototypeOf(value);
  if (prototype === null) return 'dictionary';
  if (containerPrototypes.has(prototype)) return 'container';
  return leafPrototypes.has(prototype) ? 'leaf' : 'instance';
}

/** Names a value that a snapshot changes, such as `function`, `NaN`, or its class. */
export function nameOfKind(value: unknown): string {
  if (typeof value === 'number') return inspect(value);
  if (typeof value !== 'object') return typeof value;
  if (types.isProxy(value)) return 'Proxy';

  const prototype = Object.getPrototypeOf(value);
  return prototype === null ? 'no prototype' : prototype.constructor?.name || 'class instance';
}
