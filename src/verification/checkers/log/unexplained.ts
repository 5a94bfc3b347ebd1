import type { Append, LogEntry } from './history.ts';
import { limits } from './limits.ts';
import { isAppendObservation, type LogEntryObservation } from './observations.ts';
import { type LogViolation, logViolation, quoteEntryContent } from './violation.ts';

/**
 * Checks that every entry whose number no client received can be explained by a request without a response,
 * each of which explains at most one entry. Such a request may take effect at any time after its call, so it
 * explains an entry unless that entry, or a higher-numbered entry, existed before the call. Identical
 * requests are interchangeable: the earliest request explains the lowest entry. An entry from a writer
 * outside the history needs no explanation.
 */
export function findPhantomLogEntry(
  appends: readonly Append[],
  observations: readonly LogEntryObservation[],
  log: readonly LogEntry[],
  { firstNumber, isForeign }: { firstNumber: number; isForeign: (content: string) => boolean },
): LogViolation | undefined {
  const open = openEntries(observations, log, firstNumber).filter(({ content }) => !isForeign(content));
  if (open.length === 0) return undefined;

  const waiting = Map.groupBy(
    appends.filter(({ answer }) => answer === undefined).sort((one, other) => one.callMs - other.callMs),
    ({ input }) => input,
  );

  const taken = new Map<string, number>();
  for (const { number, content, notAfterMs } of open) {
    const index = taken.get(content) ?? 0;
    const request = waiting.get(content)?.[index];
    if (request === undefined || request.callMs > notAfterMs) return because(appends, number, content);
    taken.set(content, index + 1);
  }
  return undefined;
}

interface OpenEntry extends LogEntry {
  /** The latest time by which this entry, or a higher one, existed. */
  readonly notAfterMs: number;
}

function openEntries(
  observations: readonly LogEntryObservation[],
  log: readonly LogEntry[],
  firstNumber: number,
): OpenEntry[] {
  const open: OpenEntry[] = [];
  let notAfterMs = Number.POSITIVE_INFINITY;
  let next = observations.length - 1;

  for (let number = log.length - 1; number >= firstNumber; number--) {
    let isGiven = false;
    for (
      let observation = observations[next];
      observation !== undefined && observation.number >= number;
      observation = observations[--next]
    ) {
      notAfterMs = Math.min(notAfterMs, observation.notAfterMs);
      if (observation.number === number && isAppendObservation(observation)) isGiven = true;
    }
    if (!isGiven) open.push({ number, content: log[number]?.content ?? '', notAfterMs });
  }
  return open.reverse();
}

function because(appends: readonly Append[], number: number, content: string): LogViolation {
  const what = `Number ${number} is ${quoteEntryContent(content)}, which`;
  const matching = appends.filter(({ input }) => input === content);
  if (matching.length === 0) return logViolation('unexplained', `${what} no client requested.`);

  const shown = matching
    .toSorted((one, other) => rankOf(one) - rankOf(other))
    .slice(0, limits.candidatesMax);
  const count = shown.length < matching.length ? `, ${shown.length} of ${matching.length}` : '';
  const sentence = `${what} no request explains. Those that requested it${count}:`;
  return logViolation('unexplained', sentence, shown);
}

/**
 * Ranks an append as evidence for the report: one that was reported as failed is the strongest, and one that
 * got another number the weakest.
 */
function rankOf({ answer }: Append): number {
  if (answer === undefined) return 1;
  return answer.output === 'failed' ? 0 : 2;
}
