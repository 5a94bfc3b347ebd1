import { escapeMarkup } from '../../../foundation/std/index.ts';
import { describeCause } from './entry.ts';
import type { SimulateSummary } from './summary.ts';
import { describeUntested } from './untested.ts';

/** How the simulation of one scenario ended. */
export interface SuiteResult {
  readonly name: string;
  readonly summary: SimulateSummary;
  /** Why a seed failed, or why the simulation could not run. */
  readonly failure: string | undefined;
  readonly elapsedMs: number;
  /** Whether an incomplete run fails. */
  readonly isStrict: boolean;
}

interface TestCase {
  readonly name: string;
  readonly element?: 'failure' | 'skipped' | 'system-out';
  readonly text?: string;
}

const elementOf = { failure: 'failure', accepted: 'skipped', warning: 'system-out' } as const;

/** A JUnit XML report with a test case for each operation, for each finding, and for the random seeds. */
export function formatJunitXml(suites: readonly SuiteResult[]): string {
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites>',
    ...suites.flatMap(suiteOf),
    '</testsuites>',
  ];
  return `${lines.join('\n')}\n`;
}

function casesOf({ summary, failure, isStrict }: SuiteResult): TestCase[] {
  const { reached = [], unreached = [], findings = [] } = summary.exploration ?? {};
  const cases: TestCase[] = reached.map((operation) => ({ name: `reaches ${operation}` }));
  for (const { operation, refusal, advice } of unreached)
    cases.push({ name: `reaches ${operation}`, element: 'skipped', text: `${refusal}. ${advice}` });
  for (const finding of findings)
    cases.push({
      name: finding.id,
      element: elementOf[finding.severity],
      text: finding.reason ?? describeCause([finding]),
    });

  for (const [subject, parts] of Map.groupBy(summary.untested, (part) => part.subject))
    cases.push({
      name: `tests ${subject}`,
      element: isStrict ? 'failure' : 'skipped',
      text: parts.map(describeUntested).join('\n'),
    });

  const name = 'random seeds';
  if (failure !== undefined) return [...cases, { name, element: 'failure', text: failure }];
  return [...cases, summary.seeds > 0 ? { name } : { name, element: 'skipped', text: 'No seed was run.' }];
}

function suiteOf(suite: SuiteResult): string[] {
  const cases = casesOf(suite);
  const suiteName = escapeMarkup(suite.name);
  const count = (kind: TestCase['element']): number =>
    cases.filter(({ element }) => element === kind).length;
  const totals = `tests="${cases.length}" failures="${count('failure')}" skipped="${count('skipped')}"`;

  const lines = cases.map(({ name, element, text = '' }) => {
    const message =
      element === 'system-out' ? '' : ` message="${escapeMarkup(text.split('\n', 1).join())}"`;
    const content = element ? `<${element}${message}>${escapeMarkup(text)}</${element}>` : '';
    return `    <testcase classname="${suiteName}" name="${escapeMarkup(name)}">${content}</testcase>`;
  });
  const time = (suite.elapsedMs / 1_000).toFixed(1);
  return [`  <testsuite name="${suiteName}" ${totals} time="${time}">`, ...lines, '  </testsuite>'];
}
