import type { RepositoryTree } from './tree.ts';

/** One violation of a rule. Lines count from 1, and a finding about a whole file is on line 1. */
export interface LintFinding {
  readonly file: string;
  readonly line: number;
  /** One sentence that says what is wrong and, unless it is obvious, how to fix it. */
  readonly sentence: string;
}

export interface LintRule {
  readonly name: string;
  check(tree: RepositoryTree): Iterable<LintFinding>;
}

/** Formats a finding for printing, together with the rule that reported it. */
export function formatLintFinding(rule: LintRule, finding: LintFinding): string {
  return `${finding.file}:${finding.line} ${rule.name}: ${finding.sentence}`;
}
