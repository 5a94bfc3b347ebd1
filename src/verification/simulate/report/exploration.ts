import type { Exploration, Finding } from '../findings/finding.ts';
import { shortIdOf } from '../findings/identity.ts';
import { groupByCause } from '../findings/sameness.ts';
import type { OutcomeCounts } from '../primitives/outcomes.ts';
import { describeCause } from './entry.ts';
import { describeUntested } from './untested.ts';

const causeLengthMax = 400;
const acceptAdvice =
  "To fail only for new or worse findings, use --accept <file> --update, or the scenario's `accept`.";

export const failingFindingsOf = (exploration: Exploration | undefined): Finding[] =>
  exploration?.findings.filter(({ severity }) => severity === 'failure') ?? [];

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

function describeAccepted(finding: Finding): string[] {
  const { id, shortId, differsIn, acceptedBy = [], reason, harmKind, acceptedHarm } = finding;
  const lines = [`Accepted ${acceptedBy.join(', ')}: ${reason}`];
  if (harmKind !== undefined && acceptedHarm === undefined)
    lines.push(
      `  That accepts any harm. To pin today's, write { "reason": "…", "harm": "${harmKind}" }, ` +
        'which --update does in an --accept file.',
    );

  const coversAnyDifference = acceptedBy.some((entry) => shortIdOf(entry) === entry);
  if (id === shortId || !coversAnyDifference) return lines;

  const covered = differsIn.join(', ') || 'the outcome';
  return [
    ...lines,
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

  const text = doubt === undefined ? `${title}. ${remedy}`.trimEnd() : `${doubt}.\n  Seen when ${title}.`;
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

/** The message of an exploration that has failures. */
export function describeExplorationFailures(exploration: Exploration): string {
  const failures = failingFindingsOf(exploration);
  const causes = groupByCause(failures);
  const grouping = causes.length < failures.length ? ` with ${counted(causes.length, 'cause')}` : '';

  const summary = [
    ...describeExplorationCoverage(exploration),
    ...explorationWarningsOf(exploration).map((warning) => `Warning: ${warning}`),
    `${counted(failures.length, 'finding')}${grouping}${causes.length > 1 ? ', the worst first' : ''}:`,
  ];
  const entries = causes.map((findings, index) => ` ${index + 1}. ${describeCause(findings)}`);
  const advice = failures.some(({ check }) => check !== 'unreached') ? [acceptAdvice] : [];
  return [summary.join('\n'), ...entries, ...advice].join('\n\n');
}
