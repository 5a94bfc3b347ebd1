import { expect, it } from 'vitest';
import { recallTwoPhaseCommit } from './two-phase-picture.ts';

function coordinatorFactsOf(states) {
  const stateOf = (name, topic) => (name === 'gateway' ? states[topic] : undefined);
  return recallTwoPhaseCommit({ stateOf, isUp: () => true }).rows[1][0].facts;
}

it('shows votes only beside the decision of their own transaction', () => {
  const votes = { tag: 'refused', byParticipant: { booking: 'no' } };

  expect(coordinatorFactsOf({ votes, '2pc': { tag: 'refused', decision: 'abort' } })).toEqual({
    votes: ['booking no'],
    'stored decision': 'abort',
  });
  expect(coordinatorFactsOf({ votes, '2pc': { tag: 'another', decision: 'commit' } })).toEqual({
    votes: 'unknown',
    'stored decision': 'commit',
  });
});
