import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement, randomNumber } from '../../../foundation/std/testing/index.ts';
import type { LogPosition } from '../core/raft/entry.ts';
import { type RaftMessage, raftMessageKinds } from '../messages.ts';
import { randomRaftEntry, randomRaftMembership } from './entries.ts';

const kinds = Object.keys(raftMessageKinds) as RaftMessage['kind'][];

/** Returns a random valid message. */
export function randomRaftMessage(prng: Prng, kind = pickRandomElement(prng, kinds)): RaftMessage {
  const term = randomNumber(prng);
  switch (kind) {
    case 'request-vote': {
      const last = randomLogPosition(prng);
      return { kind, term, last, isPreVote: prng.chance(0.5), isHandover: prng.chance(0.5) };
    }
    case 'vote':
      return { kind, term, isPreVote: prng.chance(0.5), isGranted: prng.chance(0.5) };
    case 'append': {
      const entries = Array.from({ length: prng.below(4) }, () => randomRaftEntry(prng));
      return { kind, term, previous: randomLogPosition(prng), commit: randomNumber(prng), entries };
    }
    case 'appended':
      return { kind, term, match: randomNumber(prng) };
    case 'rejected':
      return { kind, term, index: randomNumber(prng), hint: randomLogPosition(prng) };
    case 'heartbeat':
      return { kind, term, commit: randomNumber(prng), round: randomNumber(prng) };
    case 'heard':
      return { kind, term, round: randomNumber(prng) };
    case 'timeout-now':
      return { kind, term };
    case 'recall':
      return { kind };
    case 'recalled': {
      const last = randomLogPosition(prng);
      const mark = randomNumber(prng);
      return { kind, term, last, isBlank: prng.chance(0.5), mark, seats: randomRaftMembership(prng) };
    }
  }
}

export function randomLogPosition(prng: Prng): LogPosition {
  return { term: randomNumber(prng), index: randomNumber(prng) };
}
