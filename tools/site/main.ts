// `npm run docs [-- <folder>]`: builds the manual as a static site, by default in tools/site/dist/html.

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { formatLintFinding } from '../tidy/finding.ts';
import { brokenLinksRule } from '../tidy/rules/links.ts';
import { readRepositoryTree } from '../tidy/tree.ts';
import { apiNamesWithoutExample, postProcessApiReference, writeDocsSitePages } from './pages.ts';

const site = import.meta.dirname;
const root = path.resolve(site, '../..');
const pages = path.join(site, 'dist/pages');
const html = path.resolve(process.argv[2] ?? path.join(site, 'dist/html'));

function run(script: string, ...args: string[]): void {
  const file = path.join(site, 'node_modules', script);
  const { status } = spawnSync(process.execPath, [file, ...args], { cwd: site, stdio: 'inherit' });
  if (status !== 0) process.exit(1);
}

function failOn(problems: readonly string[]): void {
  if (problems.length === 0) return;
  console.error(problems.join('\n'));
  process.exit(1);
}

function install(): void {
  const modifiedMs = (file: string): number =>
    fs.statSync(path.join(site, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (modifiedMs('node_modules/.package-lock.json') >= modifiedMs('package-lock.json')) return;
  const options = { cwd: site, stdio: 'inherit', shell: process.platform === 'win32' } as const;
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], options);
}

const tree = readRepositoryTree(root);
// VitePress checks links to pages, but not those to headings or to source files.
failOn([...brokenLinksRule.check(tree)].map((finding) => formatLintFinding(brokenLinksRule, finding)));
install();
fs.rmSync(pages, { recursive: true, force: true });
writeDocsSitePages(tree, root, pages);
run('typedoc/bin/typedoc');
postProcessApiReference(path.join(pages, 'api'));
failOn(apiNamesWithoutExample(path.join(pages, 'api/holdfast')).map((name) => `${name} has no example.`));
run('vitepress/bin/vitepress.js', 'build', '--outDir', html);
console.log(`The site is in ${html}. Serve that folder with any static web server.`);
