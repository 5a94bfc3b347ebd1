import type { OutcomeCounts } from '../outcomes.ts';
import { numberedCallsOf } from './describe.ts';
import type { Exploration, Finding, ReportDiffLine } from './finding.ts';
import { shortIdOf } from './identity.ts';
import { describeUntested } from './untested.ts';

const causeLengthMax = 400;
const headlineLengthMax = 150;

export const failingFindingsOf = (exploration: Exploration | undefined): Finding[] =>
  exploration?.findings.filter(({ severity }) => severity === 'failure') ?? [];

export function describeFinding(finding: Finding): string {
  const { id, harm, title, history, found, allowed, log, remedy, replay, page } = finding;
  if (finding.check === 'unreached') return `${title.replace(/\.$/, '')}.\n  Remedy: ${remedy}`;

  const section = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0
      ? []
      : [`  ${heading}:`, ...lines.map((line) => `    ${line.replace(/\p{Cc}+/gu, ' ')}`)];
  const marked = (lines: readonly ReportDiffLine[]): string[] =>
    lines.map(({ text, differs }) => `${differs ? '!' : ' '} ${text}`);

  return [
    ...(harm === undefined ? [] : [`${harm}.`]),
    `${title.replace(/^the /, 'The ').replace(/\.$/, '')}.`,
    ...section('After', history),
    ...section('Calls', numberedCallsOf(finding)),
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
  raced,
  interrupted,
  excused,
  isComplete,
  untested,
}: Exploration): string[] {
  const accepted = findings.filter(({ severity }) => severity === 'accepted');
  const disturbed = new Set([...raced, ...interrupted]);
  const undisturbed = reached.filter((name) => !disturbed.has(name));
  // Only a search that has run to its end knows that an operation has nothing to disturb.
  const settled = undisturbed.filter(
    (name) => isComplete && !untested.some(({ subject }) => subject === name),
  );
  const exploredCount = disturbed.size + settled.length;
  const places = [...new Set(excused.map(({ place }) => place))].sort().join(', ');

  return [
    `Explored ${exploredCount} of ${counted(reached.length + unreached.length, 'operation')}: ` +
      `${raced.length} raced and ${interrupted.length} interrupted, with ` +
      `${counted(pairs, 'pair')} and ${counted(points, 'point')} in ${counted(trials, 'trial')}.` +
      (undisturbed.length > 0 ? ` ${undisturbed.length} ran only undisturbed.` : ''),
    ...(excused.length > 0
      ? [`Excused ${counted(excused.length, 'difference')} in ${places}; --json has the evidence.`]
      : []),
    ...accepted.flatMap(describeAccepted),
  ];
}

function describeAccepted({ id, shortId, differsIn, acceptedBy = [], reason }: Finding): string[] {
  const line = `Accepted ${acceptedBy.join(', ')}: ${reason}`;
  const coversAnyDifference = acceptedBy.some((entry) => shortIdOf(entry) === entry);
  if (id === shortId || !coversAnyDifference) return [line];

  const covered = differsIn.join(', ') || 'the outcome';
  return [
    line,
    `  That id covers any difference, and here one in ${covered}. To accept only that, use ${id}`,
  ];
}

/** Warnings with the same cause are shown as one. All noise counts as one cause. */
function causeOf({ check, doubt, noise, log }: Finding): string {
  if (noise !== undefined) return 'noise';

  const logged = check === 'error' ? (log.at(-1) ?? '') : '';
  return doubt ?? `${check} ${logged.replace(/"[^"]*"|\d+/g, '')}`;
}

function describeWarnings([first, ...others]: readonly Finding[]): string[] {
  if (first === undefined) return [];
  const { id, check, title, log, remedy, page } = first;
  const noise = new Set([first, ...others].flatMap((each) => each.noise ?? []));
  const doubt = noise.size > 0 ? [...noise].join('.\n  ') : first.doubt;

  const text = doubt === undefined ? `${title}. ${remedy}` : `${doubt}.\n  Seen when ${title}.`;
  const logged = check === 'error' ? log.at(-1) : undefined;
  const lines = [
    `${text} [${[id, page ?? []].flat().join(', ')}]`,
    logged && `  Logged: ${logged.replace(/\p{Cc}+/gu, ' ').slice(0, causeLengthMax)}`,
    others.length > 0 && `  The same cause: ${others.map((each) => each.id).join(', ')}`,
  ];
  return [lines.filter(Boolean).join('\n')];
}

/**
 * Returns the exploration's warnings, which end with one for each untested part. `seedOutcomes` holds the
 * call outcomes of the randomized runs that followed, in which more operations may have succeeded.
 */
export function explorationWarningsOf(
  { findings, notes, untested }: Exploration,
  seedOutcomes: OutcomeCounts = {},
): string[] {
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  const gaps = untested.map(describeUntested);
  const onlyInSeeds = 'succeeded only in random seeds, so it was not explored';

  return [
    ...[...Map.groupBy(warnings, causeOf).values()].flatMap(describeWarnings),
    ...notes.filter((note) => !gaps.includes(note)),
    ...untested.map((part) =>
      seedOutcomes[part.subject]?.ok === undefined
        ? describeUntested(part)
        : describeUntested(part).replace('never succeeded', onlyInSeeds),
    ),
  ];
}

function headlineOf({ harm, title }: Finding): string {
  const text = (harm ?? title).replace(/\p{Cc}+/gu, ' ');
  return text.length > headlineLengthMax ? `${text.slice(0, headlineLengthMax)}…` : text;
}

/** The message of an exploration that has failures. */
export function describeExplorationFailures(exploration: Exploration): string {
  const failures = failingFindingsOf(exploration);
  const summary = [
    ...describeExplorationCoverage(exploration),
    ...explorationWarningsOf(exploration).map((warning) => `Warning: ${warning}`),
    `${counted(failures.length, 'finding')}${failures.length > 1 ? ', the worst first' : ''}:`,
    ...failures.map((finding, index) => `  ${index + 1}. ${headlineOf(finding)}\n     ${finding.id}`),
  ];
  return [...failures.map(describeFinding), summary.join('\n')].join('\n\n');
}
