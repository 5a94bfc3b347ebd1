import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement, randomNumber, randomText } from '../../../foundation/std/testing/index.ts';
import type { LogEntry, Seat } from '../core/raft/entry.ts';
import type { InMemoryLog } from '../core/raft/log.ts';
import { commandRaftEntry, membershipRaftEntry, noOpRaftEntry } from '../wire.ts';

/** Parses entries. `1 2x` is an empty entry of term 1 and the command x of term 2. */
export function parseRaftLogShorthand(text: string): LogEntry[] {
  return text
    .split(' ')
    .filter((word) => word !== '')
    .map(parseRaftEntryShorthand);
}

export function parseRaftEntryShorthand(word: string): LogEntry {
  const term = Number.parseInt(word, 10);
  const command = word.slice(`${term}`.length);
  return command === '' ? noOpRaftEntry(term) : commandRaftEntry(term, Buffer.from(command), '');
}

/** Formats an entry as `parseRaftEntryShorthand` parses it. A membership entry appears as M. */
export function formatRaftEntryShorthand(each: LogEntry): string {
  if (each.kind === 'command')
    return `${each.term}${Buffer.from(each.encoded).subarray(each.encoded.byteLength - each.commandBytes)}`;
  return each.kind === 'members' ? `${each.term}M` : `${each.term}`;
}

export function formatRaftLogShorthand(log: InMemoryLog): string {
  return log.tail(log.base.index).map(formatRaftEntryShorthand).join(' ');
}

/** Voters r1, r2 and so on. */
export function votersWithIds(...ids: readonly number[]): Seat[] {
  return ids.map((id) => ({ id, address: `r${id}`, isVoter: true }));
}

/** Returns a random valid entry. */
export function randomRaftEntry(prng: Prng, term = randomNumber(prng)): LogEntry {
  switch (prng.below(3)) {
    case 0:
      return noOpRaftEntry(term);
    case 1:
      return commandRaftEntry(term, Buffer.from(prng.bytes(prng.below(300))), randomText(prng));
    default:
      return membershipRaftEntry(term, randomRaftMembership(prng));
  }
}

export function randomRaftMembership(prng: Prng): Seat[] {
  return Array.from({ length: prng.below(5) }, () => ({
    id: randomNumber(prng),
    address: randomText(prng),
    isVoter: pickRandomElement(prng, [true, false]),
  }));
}
