import fs from 'node:fs';
import path from 'node:path';
import { blankOutMarkdownCode } from '../tidy/markdown.ts';
import type { RepositoryTree } from '../tidy/tree.ts';

const { posix } = path;

const isPage = (file: string): boolean => file.endsWith('.md') && !file.includes('/testdata/');

/**
 * Maps a file to its path on the site. The manual (docs/) is the root of the site, and the rest of the
 * repository is under `project`.
 */
function placeOf(file: string): string {
  const place = file.startsWith('docs/') ? file.slice('docs/'.length) : `project/${file}`;
  return place.replace(/README\.md$/, 'index.md');
}

/** Copies the repository's Markdown and its images to `folder`, with links that lead to their new places. */
export function writeDocsSitePages(tree: RepositoryTree, root: string, folder: string): void {
  const write = (file: string, content: string | Buffer): void => {
    const target = path.join(folder, placeOf(file));
    fs.mkdirSync(path.dirname(target), { recursive: true });
    fs.writeFileSync(target, content);
  };
  const pages = new Map(
    [...tree.files.values()].filter(({ path }) => isPage(path)).map(({ path, text }) => [path, text]),
  );
  pages.set('bench/results/README.md', listOf('bench/results/', [...pages.keys()]));
  for (const [file, source] of pages) {
    const text = withoutTags(source);
    const code = blankOutMarkdownCode(text);
    const relink = (link: string, label: string, target: string, anchor = '', offset: number): string => {
      if (code[offset + link.length - 1] !== ')' || target === '' || /^[a-z]+:/.test(target)) return link;
      const named = posix.join(posix.dirname(file), target).replace(/\/$/, '');
      const found = [named, `${named}/README.md`].find((each) => pages.has(each));
      const isImage = /\.(png|svg)$/.test(named);
      // The site has no source files, so a link to a source file is replaced by the file's path as text.
      if (found === undefined && !isImage)
        return named.endsWith(label) ? `\`${named}\`` : `${label} (\`${named}\`)`;
      if (isImage) write(named, fs.readFileSync(path.join(root, named)));
      const place = posix.relative(posix.dirname(placeOf(file)), placeOf(found ?? named));
      return `[${label}](./${place}${anchor})`;
    };
    write(file, text.replace(/\[([^[\]]*)\]\(([^)#\s]*)(#[^)]*)?\)/g, relink));
  }
}

/** Vue would parse `<name>` in a sentence as an HTML element. */
function withoutTags(markdown: string): string {
  const code = blankOutMarkdownCode(markdown);
  return markdown.replace(/<(?!http|a |\/a>)/g, (sign, offset) => (code[offset] === '<' ? '&lt;' : sign));
}

function listOf(folder: string, files: readonly string[]): string {
  const names = files.filter((file) => file.startsWith(folder)).map((file) => file.slice(folder.length));
  const items = names.map((name) => `- [${posix.basename(name, '.md')}](${name})\n`);
  return `# Benchmark results\n\n${items.join('')}`;
}

/** Puts the example of each page of the API reference first, and removes its table of type parameters. */
export function postProcessApiReference(folder: string): void {
  for (const file of fs.globSync(path.join(folder, '**/*.md'))) {
    const [head = '', ...sections] = fs.readFileSync(file, 'utf8').split(/^(?=## )/m);
    const { example = [], other = [] } = Object.groupBy(
      sections.filter((section) => !section.startsWith('## Type Parameters')),
      (section) => (section.startsWith('## Example') ? 'example' : 'other'),
    );
    fs.writeFileSync(file, [head, ...example, ...other].join('\n'));
  }
}

/** Returns the names in a folder of the API reference whose page has no code besides its signature. */
export function apiNamesWithoutExample(folder: string): string[] {
  return fs
    .globSync('*/*.md', { cwd: folder })
    .filter((file) => !fs.readFileSync(path.join(folder, file), 'utf8').includes('```ts'))
    .map((file) => path.basename(file, '.md'));
}
