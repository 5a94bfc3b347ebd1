import { mapJsonLeaves } from '../calls/values.ts';
import type { OutcomeCounts } from '../outcomes.ts';
import {
  type Exploration,
  type ExplorationStopReason,
  type Finding,
  type FindingEvidence,
  findingId,
  fixAdviceByCheckName,
  isWarningLevelCheck,
  type RawExplorationResult,
  type ReportDiffLine,
} from './finding.ts';
import { renderFindingHtml, writeHtmlReport } from './page.ts';

const logLinesMax = 3;
const causeLengthMax = 400;

interface Judging {
  readonly accept: Readonly<Record<string, string>>;
  readonly toleratesServerErrors: boolean;
}

interface Publishing extends Judging {
  /** The id of the only finding to report. */
  readonly only: string | undefined;
  readonly allowOnlyErrors: boolean;
  readonly folder: string;
  readonly redact: ((text: string) => string) | undefined;
  replay(id: string): string;
}

export function findingSeverityOf(
  { id, check, allowed }: FindingEvidence,
  judging: Judging,
): Finding['severity'] {
  if (Object.hasOwn(judging.accept, id)) return 'accepted';
  const isTolerated = judging.toleratesServerErrors && check === 'error' && allowed.length === 0;
  return isWarningLevelCheck(check) || isTolerated ? 'warning' : 'failure';
}

/** Classifies each piece of evidence as a finding, and writes a report page for each. */
export function writeExplorationReports(
  { evidence, ...explored }: RawExplorationResult,
  publishing: Publishing,
): Exploration {
  const { only, accept, folder, redact = String } = publishing;
  const hasFailure = evidence.some((each) => findingSeverityOf(each, publishing) === 'failure');
  const testedNothing = explored.reached.length === 0 && !hasFailure && !publishing.allowOnlyErrors;
  const all = testedNothing ? [...evidence, nothingReached(explored)] : evidence;

  const findings = all
    .filter(({ id }) => id === (only ?? id))
    .map((each): Finding => {
      const { story, ...shown } = mapJsonLeaves(each, (leaf) =>
        typeof leaf === 'string' ? redact(leaf) : leaf,
      );
      const logged = story.filter(
        ({ type, from, text }) => type === 'note' && from !== 'client' && text !== 'restarts',
      );
      const finding = {
        ...shown,
        id: each.id,
        check: each.check,
        severity: findingSeverityOf(each, publishing),
        reason: accept[each.id],
        log: logged.slice(-logLinesMax).map(({ from, text }) => `${from}: ${text}`),
        remedy: remedyFor(each),
        replay: publishing.replay(each.id),
      };
      return { ...finding, page: writeHtmlReport(folder, each.id, renderFindingHtml(finding, story)).page };
    });

  const expected = only === undefined ? Object.keys(accept) : [only];
  const missing = expected.filter((id) => !findings.some((finding) => finding.id === id));
  const notes = missing.map((id) => `${id} ${only ? '' : 'is accepted, but '}was not found.`);
  return { ...explored, findings, notes: [...explored.notes, ...notes] };
}

function remedyFor({ check, found, allowed }: FindingEvidence): string {
  const growthOf = (lines: readonly ReportDiffLine[], table: string): number =>
    lines.filter(({ text }) => text.startsWith(`+ ${table} `)).length -
    lines.filter(({ text }) => text.startsWith(`- ${table} `)).length;
  const tables = found.flatMap(({ text }) => /^\+ (\S+)/.exec(text)?.[1] ?? []);
  const hasSecondInsert = tables.some(
    (table) =>
      growthOf(found, table) > 1 &&
      allowed.every(({ lines }) => growthOf(lines, table) < growthOf(found, table)),
  );

  const remedy = fixAdviceByCheckName[check];
  return check === 'race' && hasSecondInsert
    ? `${remedy} A unique constraint also stops a second insert.`
    : remedy;
}

function nothingReached({ isComplete }: Pick<RawExplorationResult, 'isComplete'>): FindingEvidence {
  const why = isComplete ? 'no call succeeded' : 'its budget ended before any call succeeded';
  const title = `The exploration tested nothing, because ${why}`;
  const empty = { history: [], calls: [], found: [], allowed: [], story: [] };
  return { id: findingId('unreached', 'all'), check: 'unreached', title, ...empty };
}

export const failingFindingsOf = (exploration: Exploration | undefined): Finding[] =>
  exploration?.findings.filter(({ severity }) => severity === 'failure') ?? [];

export function describeFinding(finding: Finding): string {
  const { id, title, history, calls, found, allowed, log, remedy, replay, page } = finding;
  const section = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0
      ? []
      : [`  ${heading}:`, ...lines.map((line) => `    ${line.replace(/\p{Cc}+/gu, ' ')}`)];
  const marked = (lines: readonly ReportDiffLine[]): string[] =>
    lines.map(({ text, differs }) => `${differs ? '!' : ' '} ${text}`);

  return [
    `${title.replace(/\.$/, '')}.`,
    ...section('After', history),
    ...section('Calls', calls),
    ...section('Found', marked(found)),
    ...allowed.flatMap(({ label, lines }) => section(`Allowed (${label})`, marked(lines))),
    ...section('Logged', log),
    `  Remedy: ${remedy}`,
    ...(page === undefined ? [] : [`  The whole trial is in ${page}`]),
    `  ${replay}`,
    `  If it is intended, add to the scenario: accept: { '${id}': 'the reason' }`,
  ].join('\n');
}

const counted = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** States what was tried. */
export function describeExplorationCoverage({
  reached,
  unreached,
  pairs,
  points,
  trials,
  findings,
}: Exploration): string[] {
  const accepted = findings.filter(({ severity }) => severity === 'accepted');
  return [
    `Explored ${reached.length} of ${counted(reached.length + unreached.length, 'operation')}: ` +
      `${counted(pairs, 'pair')} and ${counted(points, 'point')} in ${counted(trials, 'trial')}.`,
    ...accepted.map(({ id, reason }) => `Accepted ${id}: ${reason}`),
  ];
}

function describeWarning({ id, check, title, log, remedy, page }: Finding): string {
  const warning = `${title}. ${remedy} [${[id, page ?? []].flat().join(', ')}]`;
  const cause = check === 'error' ? log.at(-1) : undefined;
  if (cause === undefined) return warning;
  return `${warning}\n  Logged: ${cause.replace(/\p{Cc}+/gu, ' ').slice(0, causeLengthMax)}`;
}

const stopExplanations: Record<ExplorationStopReason, string> = {
  finding: 'it had a finding to report. Fix or accept that, and run it again to look further.',
  work: 'it used up its budget of trials and simulated events. Another --seed explores other calls.',
  time: 'its time ran out. Raise --budget to look further.',
};

/**
 * Returns the exploration's warnings. `seedOutcomes` holds the call outcomes of the randomized runs that
 * followed, in which more operations may have succeeded.
 */
export function explorationWarningsOf(
  { findings, unreached, notes, stopReason }: Exploration,
  seedOutcomes: OutcomeCounts = {},
): string[] {
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  return [
    ...unreached.map(({ operation, refusal, advice }) =>
      seedOutcomes[operation]?.ok === undefined
        ? `${operation} never succeeded: ${refusal}. ${advice}`
        : `${operation} succeeded only in random seeds, so it was not explored: ${refusal}. ${advice}`,
    ),
    ...warnings.map(describeWarning),
    ...notes,
    ...(stopReason ? [`The exploration stopped early, because ${stopExplanations[stopReason]}`] : []),
  ];
}

/** The message of an exploration that has failures. */
export function describeExplorationFailures(exploration: Exploration): string {
  const failures = failingFindingsOf(exploration);
  const summary = [
    ...describeExplorationCoverage(exploration),
    ...explorationWarningsOf(exploration).map((warning) => `Warning: ${warning}`),
    `${counted(failures.length, 'finding')}: ${failures.map(({ id }) => id).join(', ')}`,
  ];
  return [...failures.map(describeFinding), summary.join('\n')].join('\n\n');
}
