import { createHash } from 'node:crypto';
import type { MessageRecord } from '../../foundation/host/index.ts';
import type { StepState, TransactionRecord } from './core/record.ts';
import type { ParticipantStepResponse } from './wire.ts';

// Puts what a coordinator knows into the message record, for the replays of the front page.

/** The transaction that a coordinator has stored or loaded last, under a replay's topic `saga` or `2pc`. */
export interface NotedTransaction {
  /** Tells transactions apart. The record leaves out the id itself, as it does every key. */
  readonly tag: string;
  readonly decision: 'commit' | 'abort' | undefined;
  readonly steps: readonly {
    readonly name: string;
    readonly state: StepState;
    readonly attempts: number;
  }[];
}

/** The votes so far, under a replay's topic `votes`. A coordinator does not store them. */
export interface NotedVotes {
  /** That of their transaction, which need not be the one that was stored last. */
  readonly tag: string;
  readonly byParticipant: Readonly<Record<string, 'yes' | 'no' | 'failed'>>;
}

const tagLength = 8;

const tagOf = ({ id }: TransactionRecord): string =>
  createHash('sha256').update(id).digest('hex').slice(0, tagLength);

export function noteTransaction(messages: MessageRecord, record: TransactionRecord): void {
  const steps = record.steps.map(({ name, state, attempts }) => ({ name, state, attempts }));
  const state: NotedTransaction = { tag: tagOf(record), decision: record.decision, steps };
  messages.add({ type: 'state', topic: record.kind, state });
}

const voteOfResponse = { done: 'yes', kept: 'yes', refused: 'no', failed: 'failed' } as const;

/** Returns a function that sends as `prepare` does, and notes each vote. */
export function notingVotes<Phase>(
  messages: MessageRecord,
  record: TransactionRecord,
  prepare: (step: string, phase: Phase) => Promise<ParticipantStepResponse>,
): typeof prepare {
  let votes: NotedVotes = { tag: tagOf(record), byParticipant: {} };
  messages.add({ type: 'state', topic: 'votes', state: votes });

  return async (step, phase) => {
    const response = await prepare(step, phase);
    votes = { ...votes, byParticipant: { ...votes.byParticipant, [step]: voteOfResponse[response.type] } };

    const id = response.type === 'failed' ? undefined : messages.lastArrivalId;
    messages.add({ type: 'state', topic: 'votes', state: votes, id });
    return response;
  };
}
