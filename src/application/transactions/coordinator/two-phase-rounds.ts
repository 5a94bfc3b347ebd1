import type { ParticipantPhase } from '../core/participation.ts';
import type { TransactionRecord } from '../core/record.ts';
import { type ParticipantVotes, participantsAwaitingDecision } from '../core/two-phase.ts';
import type { ParticipantStepResponse } from '../wire.ts';

type SendToParticipant = (step: string, phase: ParticipantPhase) => Promise<ParticipantStepResponse>;

/**
 * Participants are prepared in order, so that transactions with the same participants queue for locks and
 * do not deadlock.
 */
export async function collectVotes(
  { steps }: TransactionRecord,
  send: SendToParticipant,
): Promise<ParticipantVotes> {
  for (const [prepared, { name: step }] of steps.entries()) {
    const response = await send(step, 'prepare');
    if (response.type === 'done' || response.type === 'kept') continue;
    if (response.type === 'refused') {
      return { prepared, failure: { ...response.failure, step }, error: response.failure.message };
    }
    const message = `${step} is unavailable, and nothing was changed: try again in a moment.`;
    return { prepared, failure: { code: 'unavailable', message, step }, error: response.error };
  }
  return { prepared: steps.length };
}

/** Resolves to the error of each participant that has not acknowledged the decision. */
export async function announceDecision(
  record: TransactionRecord,
  decision: 'commit' | 'abort',
  send: SendToParticipant,
): Promise<Map<string, string>> {
  const errors = new Map<string, string>();
  await Promise.all(
    participantsAwaitingDecision(record).map(async (name) => {
      const response = await send(name, decision);
      if (response.type === 'done' || response.type === 'kept') return;
      errors.set(name, response.type === 'failed' ? response.error : response.failure.message);
    }),
  );
  return errors;
}
