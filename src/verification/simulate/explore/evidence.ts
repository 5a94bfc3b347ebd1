import { describeCall, describeReply, shortenIds } from '../report/describe.ts';
import { type FindingEvidence, findingId, type ResultLine } from '../report/finding.ts';
import type { CheckViolation } from './checks/check.ts';
import { formatChangeLine } from './comparison.ts';
import { multisetDifference, type TrialObservation } from './observation.ts';
import type { State } from './state.ts';

const linesMax = 30;
const lineLengthMax = 400;

/**
 * Describes a violation for the report. It uses the ids of the failing run, so that they match its event log.
 */
export function violationEvidenceOf(
  violation: CheckViolation,
  { comparison, history }: State,
): FindingEvidence {
  const { check, subject, title, calls, found, allowed } = violation;
  const { aliases } = found;
  const changesOf = (observation: TrialObservation): string[] => [
    ...comparison.changes(observation).map(formatChangeLine),
    ...(check === 'crash' ? observation.timers.map((timer) => `due later: ${timer}`) : []),
  ];

  const linesOf = (observation: TrialObservation, other: TrialObservation): ResultLine[] => {
    const changes = changesOf(observation);
    const differing = multisetDifference(changes, changesOf(other));
    const common = multisetDifference(changes, differing);
    const responses = aliases.toActual(observation.replies).map(describeReply);
    const lines = [
      {
        text: `responses: ${responses.join(', then ') || 'none'}`,
        differs: false,
      },
      ...common.slice(0, linesMax).map((text) => ({ text, differs: false })),
      ...differing.slice(0, linesMax).map((text) => ({ text, differs: true })),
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
