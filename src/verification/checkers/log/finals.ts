import type { FinalLog, LogEntry } from './history.ts';
import { type LogViolation, logViolation, quoteEntryContent } from './violation.ts';

/** Returns the longest of the replicas' logs if they agree, or else the violation. */
export function longestAgreedReplicaLog(
  finals: readonly FinalLog[],
): readonly LogEntry[] | undefined | LogViolation {
  let longest: FinalLog | undefined;
  for (const final of finals) {
    if (longest === undefined || final.entries.length > longest.entries.length) longest = final;
  }
  if (longest === undefined) return undefined;

  for (const final of finals) {
    const wrong = gapIn(final) ?? differing(final, longest);
    if (wrong !== undefined) return wrong;
  }
  return longest.entries;
}

function gapIn({ replica, entries }: FinalLog): LogViolation | undefined {
  const index = entries.findIndex(({ number }, place) => number !== place);
  const found = entries[index];
  if (found === undefined) return undefined;

  const place = index === 0 ? 'at the beginning' : `behind ${entries[index - 1]?.number}`;
  return logViolation('gap', `${replica} has number ${found.number} ${place}, where ${index} belongs.`);
}

function differing(one: FinalLog, longest: FinalLog): LogViolation | undefined {
  const index = one.entries.findIndex(({ content }, place) => content !== longest.entries[place]?.content);
  if (index >= 0) {
    const here = quoteEntryContent(one.entries[index]?.content ?? '');
    const there = quoteEntryContent(longest.entries[index]?.content ?? '');
    const sentence = `Number ${index} is ${here} at ${one.replica} and ${there} at ${longest.replica}.`;
    return logViolation('diverged', sentence);
  }

  if (one.entries.length === longest.entries.length) return undefined;
  const has = one.entries.length;
  const all = longest.entries.length;
  return logViolation('diverged', `${one.replica} has ${has} entries and ${longest.replica} has ${all}.`);
}
