import type { RepositoryTree } from './tree.ts';

/** One violation of a rule. Lines count from 1, and a finding about a whole file is on line 1. */
export interface LintFinding {
  readonly file: string;
  readonly line: number;
  /** One sentence: what is wrong, and what would be right where that is not plain. */
  readonly sentence: string;
}

export interface LintRule {
  readonly name: string;
  check(tree: RepositoryTree): Iterable<LintFinding>;
}

/** A finding with the rule that made it, as it is printed. */
export function formatLintFinding(rule: LintRule, finding: LintFinding): string {
  return `${finding.file}:${finding.line} ${rule.name}: ${finding.sentence}`;
}
