import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement, randomNumber } from '../../../foundation/std/testing/index.ts';
import type { TermAndVote } from '../core/raft/persistent-state.ts';
import type { RaftJournalRecord, SnapshotChunk } from '../records.ts';
import { randomRaftEntry, randomRaftMembership } from './entries.ts';
import { randomLogPosition } from './messages.ts';

/** Returns a random valid record. */
export function randomRaftJournalRecord(prng: Prng): RaftJournalRecord {
  switch (prng.below(4)) {
    case 0:
      return { kind: 'owner', id: randomNumber(prng) };
    case 1:
      return { kind: 'ballot', ballot: randomBallot(prng) };
    case 2:
      return { kind: 'marks', marks: randomMarks(prng) };
    default: {
      const entries = Array.from({ length: prng.below(4) }, () => randomRaftEntry(prng));
      return { kind: 'entries', first: randomNumber(prng), entries };
    }
  }
}

/** Returns a random valid snapshot chunk. */
export function randomRaftSnapshotChunk(prng: Prng): SnapshotChunk {
  const bytes = Buffer.from(prng.bytes(prng.below(100)));
  switch (prng.below(4)) {
    case 0:
      return { kind: 'state', bytes };
    case 1:
      return { kind: 'requests', bytes };
    case 2:
      return { kind: 'entries', entries: [randomRaftEntry(prng), randomRaftEntry(prng)] };
    default:
      return {
        kind: 'head',
        head: {
          id: randomNumber(prng),
          ballot: randomBallot(prng),
          mark: randomNumber(prng),
          marks: randomMarks(prng),
          base: randomLogPosition(prng),
          seats: randomRaftMembership(prng),
        },
      };
  }
}

function randomBallot(prng: Prng): TermAndVote {
  return {
    term: randomNumber(prng),
    vote: pickRandomElement(prng, [undefined, 'nobody', 1 + prng.below(65_000)]),
  };
}

function randomMarks(prng: Prng): ReadonlyMap<number, number> {
  return new Map(Array.from({ length: prng.below(4) }, () => [prng.below(99), randomNumber(prng)]));
}
