import { describeCall, describeReply, shortenIds } from '../report/describe.ts';
import { type FindingEvidence, findingId, type ReportDiffLine } from '../report/finding.ts';
import type { CheckViolation } from './checks/check.ts';
import { formatSideEffectLine } from './comparison.ts';
import type { TrialObservation } from './observation.ts';
import type { ExploredSystemState } from './state.ts';

const linesMax = 30;
const lineLengthMax = 400;

/**
 * Describes a violation for the report. It uses the ids of the failing run, so that they match its event log.
 */
export function violationEvidenceOf(
  violation: CheckViolation,
  { comparison, history }: ExploredSystemState,
): FindingEvidence {
  const { check, subject, title, calls, found, allowed } = violation;
  const { aliases } = found;
  const changesOf = (observation: TrialObservation): string[] => [
    ...comparison.changes(observation).map(formatSideEffectLine),
    ...(check === 'crash' ? observation.timers.map((timer) => `due later: ${timer}`) : []),
  ];

  // A path with a generated id is masked for the comparison, but the reader needs to see it.
  const withRequests = (lines: readonly string[], { outside }: TrialObservation): string[] => {
    const shown = new Set(lines.map((line) => /request="([^"]*)"/.exec(line)?.[1]));
    const masked = outside.filter(({ request }) => !shown.has(request));
    return lines.map((line) => {
      const index = masked.findIndex(({ host }) => line.startsWith(`> ${host}  request=*`));
      const [effect] = index < 0 ? [] : masked.splice(index, 1);
      return effect ? line.replace('request=*', () => `request="${effect.request}"`) : line;
    });
  };

  const linesOf = (observation: TrialObservation, other: TrialObservation): ReportDiffLine[] => {
    const changes = changesOf(observation);
    const shown = withRequests(changes, observation);
    const unmatched = Map.groupBy(changesOf(other), String);
    const isDiffering = changes.map((line) => unmatched.get(line)?.pop() === undefined);
    const responses = aliases.toActual(observation.replies).map(describeReply);
    const lines = [
      {
        text: `responses: ${responses.join(', then ') || 'none'}`,
        differs: false,
      },
      ...[false, true].flatMap((differs) =>
        shown
          .filter((_, index) => isDiffering[index] === differs)
          .slice(0, linesMax)
          .map((text) => ({ text, differs })),
      ),
      ...(changes.length === 0 ? [{ text: 'no row changed', differs: false }] : []),
    ];
    return lines.map((line) => ({
      ...line,
      text: shortenIds(aliases.toActual(line.text)).slice(0, lineLengthMax),
    }));
  };

  return {
    id: findingId(check, subject),
    check,
    title,
    history: history.map(
      ({ call, reply }) =>
        `${describeCall(aliases.actualCall(call))} → ${describeReply(aliases.toActual(reply))}`,
    ),
    calls: calls.map((call) => describeCall(aliases.actualCall(call))),
    found: linesOf(found, allowed[0]?.[1] ?? found),
    allowed: allowed.map(([label, observation]) => ({ label, lines: linesOf(observation, found) })),
    story: found.story,
  };
}
