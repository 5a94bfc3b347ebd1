import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement, randomNumber } from '../../../foundation/std/testing/index.ts';
import type { TermAndVote } from '../core/ballot.ts';
import type { LogRecord, SnapshotChunk } from '../records.ts';
import { randomEntry, randomMembership } from './entries.ts';
import { randomLogPosition } from './messages.ts';

/** Returns a random valid record. */
export function randomRecord(prng: Prng): LogRecord {
  switch (prng.below(4)) {
    case 0:
      return { kind: 'owner', id: randomNumber(prng) };
    case 1:
      return { kind: 'ballot', ballot: randomBallot(prng) };
    case 2:
      return { kind: 'marks', marks: randomMarks(prng) };
    default: {
      const entries = Array.from({ length: prng.below(4) }, () => randomEntry(prng));
      return { kind: 'entries', first: randomNumber(prng), entries };
    }
  }
}

/** Returns a random valid snapshot chunk. */
export function randomChunk(prng: Prng): SnapshotChunk {
  const bytes = Buffer.from(prng.bytes(prng.below(100)));
  switch (prng.below(4)) {
    case 0:
      return { kind: 'state', bytes };
    case 1:
      return { kind: 'requests', bytes };
    case 2:
      return { kind: 'entries', entries: [randomEntry(prng), randomEntry(prng)] };
    default:
      return {
        kind: 'head',
        head: {
          id: randomNumber(prng),
          ballot: randomBallot(prng),
          mark: randomNumber(prng),
          marks: randomMarks(prng),
          base: randomLogPosition(prng),
          seats: randomMembership(prng),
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
