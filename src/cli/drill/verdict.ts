import type { DrillReport } from '../../operations/control/index.ts';
import type { Check } from '../../operations/topology/index.ts';
import type { TerminalOutput } from '../terminal/output.ts';
import { formatDuration } from '../up/core/describe.ts';
import { limits } from './limits.ts';

/** Formats a drill's statistics, such as `1,204 operations, no errors, longest stall 0.4 s`. */
export function drillStatsText({ operations, errors, longestStallMs }: DrillReport): string {
  const wrong =
    errors === 0 ? 'no errors' : errors === 1 ? '1 error' : `${errors.toLocaleString('en')} errors`;
  const stall = formatDuration(longestStallMs);
  return `${operations.toLocaleString('en')} operations, ${wrong}, longest stall ${stall}`;
}

export type DrillCheckOutcome = 'kept' | 'broken' | 'not judged';

/** Returns the outcome of a check, with lines that explain it unless it passed. */
export function drillCheckOutcomeOf({ notJudged, counterExample }: Check): {
  readonly outcome: DrillCheckOutcome;
  readonly why: readonly string[];
} {
  if (notJudged !== undefined) return { outcome: 'not judged', why: [notJudged] };
  return { outcome: counterExample.length === 0 ? 'kept' : 'broken', why: counterExample };
}

/** Truncates a check to a readable size: a system may report a line for each of a million responses. */
export function truncateDrillCheck(check: Check): Check {
  const cut = (line: string): string => line.slice(0, limits.lineCharactersMax);
  if (check.notJudged !== undefined) return { ...check, notJudged: cut(check.notJudged) };
  const lines = check.counterExample.slice(0, limits.linesShownMax).map(cut);
  const more = check.counterExample.length - lines.length;
  return { ...check, counterExample: more === 0 ? lines : [...lines, `and ${more} more lines`] };
}

/**
 * Formats the verdict: the result, the statistics, operator actions during the drill, and each guarantee with
 * its counterexample.
 */
export function formatDrillVerdict(out: TerminalOutput, report: DrillReport): string[] {
  const word = report.ok ? out.paint('green', 'passed') : out.paint('red', 'FAILED');
  const width = Math.max(...report.checks.map(({ name }) => name.length));
  return [
    `  ${word}  ${drillStatsText(report)}`,
    ...report.steps.flatMap(({ type, text }) => (type === 'by-hand' ? `    ${text}` : [])),
    ...report.checks.flatMap((check) => {
      const { outcome, why } = drillCheckOutcomeOf(check);
      const colour = outcome === 'broken' ? 'red' : 'yellow';
      const word = outcome === 'kept' ? outcome : out.paint(colour, outcome.toUpperCase());
      return [`    ${check.name.padEnd(width)}  ${word}`, ...why.map((line) => `      ${line}`)];
    }),
  ];
}
