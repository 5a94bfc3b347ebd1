/**
 * How a service can be wrong from its start, for the proof that drills find it out:
 * - lost-write: now and then a write is acknowledged and not done;
 * - stale-read: now and then a read is answered with what was there long ago;
 * - double-order: now and then a request is carried out twice;
 * - double-message: now and then a chat's members get a message twice;
 * - early-commit: a participant applies its change when it votes, before the decision.
 */
export const breakages = [
  'lost-write',
  'stale-read',
  'double-order',
  'double-message',
  'early-commit',
] as const;

export type Breakage = (typeof breakages)[number];
