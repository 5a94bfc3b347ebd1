/** Why a connection is refused. The codes are part of the wire format and are never reused. */
export const connectionRefusalCodes = {
  'not-a-link': 1,
  malformed: 2,
  version: 3,
  self: 4,
  'wrong-address': 5,
  'key-missing': 6,
  'key-unexpected': 7,
  'key-wrong': 8,
  duplicate: 9,
  busy: 10,
  timeout: 11,
  unrelated: 12,
} as const;

export type RefusalReason = keyof typeof connectionRefusalCodes;

const byCode = new Map(
  Object.entries(connectionRefusalCodes).map(([reason, code]) => [code as number, reason]),
);

/** The reason a peer's code stands for; one that a later version has added counts as malformed. */
export function connectionRefusalReasonOf(code: number): RefusalReason {
  return (byCode.get(code) ?? 'malformed') as RefusalReason;
}

/** Whether the refusal is persistent, so that a quick retry would fail too. */
export function isPermanentRefusal(reason: RefusalReason): boolean {
  return reason !== 'duplicate' && reason !== 'busy' && reason !== 'timeout';
}
