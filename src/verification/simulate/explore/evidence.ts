import { mapJsonLeaves, parseIfJson } from '../calls/values.ts';
import { describeCall, describeReply, describeValue, shortenIds } from '../report/describe.ts';
import type { FindingEvidence, ReportDiffLine } from '../report/finding.ts';
import { checkNeedsFault } from '../report/ranking.ts';
import { formatSideEffectLine, type TrialComparator } from './comparison.ts';
import { describeHarm } from './judgement/harm.ts';
import type { Verdict } from './judgement/verdict.ts';
import type { TrialObservation } from './observation.ts';
import type { ExploredSystemState } from './state.ts';

const linesMax = 30;
const lineLengthMax = 400;

/**
 * Describes a violation for the report. It uses the ids of the failing run, so that they match its event log.
 */
export function violationEvidenceOf(
  verdict: Verdict,
  { comparison, history }: ExploredSystemState,
): FindingEvidence {
  const { id, shortId, differsIn, doubt, noise, check, subject, rank } = verdict;
  const { title, found, allowed, race } = verdict.violation;
  const { aliases, calls } = found;
  const harm = describeHarm(verdict, comparison);
  const linesOf = resultListerOf(verdict, comparison);

  const textOf = (observation: TrialObservation): string =>
    linesOf(observation, observation)
      .map(({ text }) => text)
      .sort()
      .join();
  const texts = [found, ...allowed.map(([, observation]) => observation)].map(textOf);
  const others = allowed.filter(([, observation], index) => texts.indexOf(textOf(observation)) > index);
  let requestCount = 0;

  return {
    id,
    shortId,
    differsIn,
    doubt,
    noise,
    isDisturbed: found.struck !== undefined,
    harm: harm && shortenIds(aliases.toActual(harm)),
    rank,
    needsFault: race ? race.stallMs > 0 : checkNeedsFault(check, found.struck !== undefined),
    check,
    subject,
    title,
    callNumbers: calls.map(({ operation }) => (operation.isTimer ? 0 : ++requestCount)),
    history: history.map(
      ({ call, reply }) =>
        `${describeCall(aliases.actualCall(call))} → ${describeReply(aliases.toActual(reply))}`,
    ),
    calls: calls.map((call) => describeCall(aliases.actualCall(call))),
    found: linesOf(found, allowed[0]?.[1] ?? found),
    allowed: others.map(([label, observation]) => ({ label, lines: linesOf(observation, found) })),
    story: found.story,
  };
}

function describeStuckRows({ stuckRows }: TrialObservation): string[] {
  // A payload is parsed, so that its secret fields are recognized.
  const parsed = mapJsonLeaves(stuckRows, (leaf) => (typeof leaf === 'string' ? parseIfJson(leaf) : leaf));
  return Object.entries(parsed).flatMap(([table, rows]) =>
    rows.map((row) => `stuck in ${table}: ${describeValue(row)}`),
  );
}

/** A path with a generated id is masked for the comparison, but the reader needs to see it. */
function withRequests(lines: readonly string[], { outside }: TrialObservation): string[] {
  const shown = new Set(lines.map((line) => /request="([^"]*)"/.exec(line)?.[1]));
  const masked = outside.filter(({ request }) => !shown.has(request));
  return lines.map((line) => {
    const index = masked.findIndex(({ host }) => line.startsWith(`> ${host}  request=*`));
    const [effect] = index < 0 ? [] : masked.splice(index, 1);
    return effect ? line.replace('request=*', () => `request="${effect.request}"`) : line;
  });
}

/** Returns the function that lists a trial's result, and marks the lines that another trial lacks. */
function resultListerOf(
  verdict: Verdict,
  comparison: TrialComparator,
): (observation: TrialObservation, other: TrialObservation) => ReportDiffLine[] {
  const { check } = verdict;
  const { aliases } = verdict.violation.found;
  const changesOf = (observation: TrialObservation): string[] => [
    ...comparison
      .changes(observation, verdict.excusedAs === 'noise' ? 'all' : 'work')
      .map(formatSideEffectLine),
    ...(check === 'crash' ? observation.timers.map((timer) => `due later: ${timer}`) : []),
  ];

  return (observation, other) => {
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
      ...describeStuckRows(observation).map((text) => ({ text, differs: true })),
      ...(changes.length === 0 ? [{ text: 'no row changed', differs: false }] : []),
    ];
    return lines.map((line) => ({
      ...line,
      text: shortenIds(aliases.toActual(line.text)).slice(0, lineLengthMax),
    }));
  };
}
