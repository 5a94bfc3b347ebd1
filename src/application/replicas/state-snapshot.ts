import { assert } from '../../foundation/std/index.ts';
import type { StateInspection } from './state-inspection.ts';
import { decodeJsonState } from './state-json.ts';
import { assembleState, disassembleState, type StateInParts } from './state-parts.ts';
import { deserializeState, serializeState } from './state-serializer.ts';

/** The first byte that `v8.serialize` writes. It never occurs in JSON. */
const v8VersionTag = 0xff;

/**
 * Writes the snapshot format of replicated state: a `StateInParts`, serialized by V8. The inspection must
 * have found nothing that would change.
 */
export function encodeState(state: unknown, inspection: StateInspection): Buffer {
  assert(inspection.changed === undefined, 'no snapshot changes the state');
  return serializeState(disassembleState(state, inspection));
}

/** Throws `MalformedBytes` if a later Node wrote the snapshot in a format that this one does not know. */
export function decodeState(bytes: Buffer): unknown {
  if (bytes[0] !== v8VersionTag) return decodeJsonState(bytes);
  return assembleState(deserializeState(bytes) as StateInParts);
}
