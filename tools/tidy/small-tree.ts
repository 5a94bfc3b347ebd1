import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { formatLintFinding, type LintRule } from './finding.ts';
import { readRepositoryTree } from './tree.ts';

/** Returns a rule's findings, as printed, for a repository of these files. */
export function lintFindingsForFiles(rule: LintRule, files: Readonly<Record<string, string>>): string[] {
  return withTemporaryRepository(files, (root) => {
    return [...rule.check(readRepositoryTree(root))].map((finding) => formatLintFinding(rule, finding));
  });
}

export function withTemporaryRepository<T>(
  files: Readonly<Record<string, string>>,
  use: (root: string) => T,
): T {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-tidy-'));
  try {
    for (const [name, text] of Object.entries(files)) {
      fs.mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
      fs.writeFileSync(path.join(root, name), text);
    }
    return use(root);
  } finally {
    fs.rmSync(root, { recursive: true });
  }
}

/** A package.json that exports these folders of src, each without the name of its group. */
export function testPackageJson(...exported: string[]): string {
  const exports = Object.fromEntries(
    exported.map((folder) => [folder.replace(/^([^/]+\/)?/, './'), `./src/${folder}/index.ts`]),
  );
  return JSON.stringify({ name: 'holdfast', exports });
}
