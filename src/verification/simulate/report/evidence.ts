import { describeCall, describeReply, describeValue, shortenIds } from '../calls/describe.ts';
import type { ExcusedDifference, FindingEvidence, ReportDiffLine } from '../findings/finding.ts';
import { checkNeedsFault } from '../findings/ranking.ts';
import { placeOf, tableOf } from '../judgement/differences.ts';
import type { Verdict } from '../judgement/verdict.ts';
import { listBaselines } from '../observation/baselines.ts';
import { formatSideEffectLine, type TrialComparator } from '../observation/comparison.ts';
import type { TrialObservation } from '../observation/observation.ts';
import type { ExploredSystemState } from '../observation/state.ts';
import type { ComparedTrial } from '../observation/violation.ts';
import { bareTableName } from '../primitives/points.ts';
import { mapJsonLeaves, parseJsonExactly } from '../primitives/values.ts';
import { replyOutcomeOf } from '../run/call.ts';
import type { VerdictDescriber } from '../search/findings.ts';
import { baselineLabels, describeFurtherDifferences, describeHarm } from './harm.ts';
import { tableCodeOf } from './location.ts';
import { racePatternOf } from './race-pattern.ts';
import { summarizeRow } from './row-summary.ts';
import { titleOf } from './title.ts';

const linesMax = 30;
const lineLengthMax = 400;

/**
 * Describes a violation for the report. It uses the ids of the failing run, so that they match its event log.
 */
function violationEvidenceOf(
  verdict: Verdict,
  { comparison, history }: ExploredSystemState,
): FindingEvidence {
  const { id, shortId, differsIn, check, subject, rank, violation } = verdict;
  const { found, interference } = violation;
  const { aliases, calls } = found;
  const shown = (text: string): string => shortenIds(aliases.toActual(text));

  const noise = describeNoise(verdict);
  const harmed = violation.kind === 'missing-expiry' ? violation.key : verdict.harm.difference?.row;
  const harm = describeHarm(verdict, comparison);
  const linesOf = resultListerOf(verdict, comparison);

  const textOf = (observation: TrialObservation): string => sortedTextOf(linesOf(observation, observation));
  const allowed = listBaselines(violation.baselines);
  const texts = [found, ...allowed.map(({ trial }) => trial)].map(textOf);
  const others = allowed.filter(({ trial }, index) => texts.indexOf(textOf(trial)) > index);
  let requestCount = 0;

  return {
    kind: 'judged',
    id,
    shortId,
    differsIn,
    doubt: noise?.join('. ') ?? verdict.doubt?.evidence,
    noise,
    isDisturbed: found.struck !== undefined,
    harm: harm && shown(harm),
    harmKind: verdict.harm.kind,
    operations: [...new Set([subject, ...violation.calls.map(({ operation }) => operation.name)])],
    tables: differingTablesOf(verdict),
    furtherDifferences: [
      ...describeFurtherDifferences(verdict, comparison),
      ...describeStuckRows(found),
    ].map(shown),
    code: harmed && tableCodeOf(violation, bareTableName(harmed.table)),
    hasSecondInsert: hasSecondInsert(violation),
    racePattern: racePatternOf(violation, harmed?.table.startsWith('redis.') === true),
    // The search tries a second instance first.
    needsOneProcess: violation.isInOneProcess || undefined,
    rank,
    needsFault:
      interference.kind === 'hold'
        ? interference.stallMs > 0
        : checkNeedsFault(check, found.struck !== undefined),
    check,
    subject,
    title: titleOf(violation),
    callNumbers: calls.map(({ operation }) => (operation.isTimer ? 0 : ++requestCount)),
    history: history.map(
      ({ call, reply }) =>
        `${describeCall(aliases.actualCall(call))} → ${describeReply(aliases.toActual(reply))}`,
    ),
    earlierOperations: history.map(({ call }) => call.operation.name),
    responses: found.replies.map((reply, index) =>
      calls[index]?.operation.isTimer ? '' : replyOutcomeOf(reply),
    ),
    calls: calls.map((call) => describeCall(aliases.actualCall(call))),
    found: linesOf(found, verdict.baseline?.trial ?? found),
    allowed: others.map(({ name, trial }) => ({
      label: baselineLabels[name],
      lines: linesOf(trial, found),
    })),
    story: found.story,
  };
}

const sortedTextOf = (lines: readonly ReportDiffLine[]): string =>
  lines
    .map(({ text }) => text)
    .sort()
    .join();

const excusedDifferencesOf = ({ subject, excused }: Verdict): ExcusedDifference[] =>
  excused.map(({ covered, excuse: { evidence } }) =>
    covered === 'outcome'
      ? { subject, place: 'the outcome', row: '', evidence }
      : { subject, place: placeOf(covered), row: summarizeRow(covered.row.cells), evidence },
  );

export const verdictDescriber: VerdictDescriber = { evidenceOf: violationEvidenceOf, excusedDifferencesOf };

function describeNoise(verdict: Verdict): string[] | undefined {
  if (verdict.excusedAs !== 'noise') return undefined;

  const reasons = excusedDifferencesOf(verdict).map(
    ({ place, evidence }) => `\`${place}\` may differ: ${evidence}`,
  );
  return [...new Set(reasons)].sort();
}

function differingTablesOf({ violation, differences, differsIn }: Verdict): readonly string[] {
  if ('hosts' in violation || differences.length === 0 || differsIn.length === 0) return differsIn;
  return [...new Set(differences.map(({ row }) => tableOf(row)))];
}

function hasSecondInsert({ found, baselines }: ComparedTrial): boolean {
  return Object.keys(found.added).some((table) => {
    const growthOf = ({ added, removed }: TrialObservation): number =>
      (added[table]?.length ?? 0) - (removed[table]?.length ?? 0);
    return (
      growthOf(found) > 1 && Object.values(baselines).every((trial) => growthOf(trial) < growthOf(found))
    );
  });
}

function describeStuckRows({ stuckRows }: TrialObservation): string[] {
  // A payload is parsed, so that its secret fields are recognized.
  const parsed = mapJsonLeaves(stuckRows, (leaf) =>
    typeof leaf === 'string' ? parseJsonExactly(leaf) : leaf,
  );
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
