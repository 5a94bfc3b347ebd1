import { limits } from './limits.ts';
import { decodeJsonState } from './state-json.ts';
import { assembleState, StateDisassembly, type StateInParts } from './state-parts.ts';
import { deserializeState, serializeState } from './state-serializer.ts';
import { kindOf } from './state-values.ts';

/** The first byte that `v8.serialize` writes. It never occurs in JSON. */
const v8VersionTag = 0xff;

export interface EncodedState {
  readonly bytes: Buffer;
  /** A value that comes back changed, such as `state.owner (Account)`. */
  readonly changed: string | undefined;
}

/** Writes the snapshot format of replicated state: a `StateInParts`, serialized by V8. */
export function encodeState(state: unknown): EncodedState {
  if (isSerializable(state, new Set(), 0))
    return { bytes: serializeState({ root: state, parts: [] }), changed: undefined };

  const { root, parts, changed } = new StateDisassembly(state);
  return { bytes: serializeState({ root, parts }), changed };
}

export function decodeState(bytes: Buffer): unknown {
  if (bytes[0] !== v8VersionTag) return decodeJsonState(bytes);
  return assembleState(deserializeState(bytes) as StateInParts);
}

/** Whether V8 brings a value back as it is. It visits the objects in the same order, and recursively too. */
function isSerializable(value: unknown, seen: Set<unknown>, depth: number): boolean {
  const kind = kindOf(value);
  if (kind === 'leaf' || seen.has(value)) return true;
  if (kind !== 'container' || depth > limits.stateDepthMax) return false;

  seen.add(value);
  return contentsOf(value as object).every((item) => isSerializable(item, seen, depth + 1));
}

function contentsOf(container: object): unknown[] {
  if (container instanceof Map) return [...container].flat();
  return container instanceof Set ? [...container] : Object.values(container);
}
