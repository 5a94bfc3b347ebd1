import { globSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';

/** The other folders and the root of a clone may hold its user's settings. */
const shownPattern = /^((src|systems|simulations|tools|bench)\/.+|[A-Z]+\.md)$/;

const relativeLinkPattern = /\]\((?![a-z]+:)([^)#\s]+)/g;

/** Pages and pictures are public, like the manual itself. Source files need the console's token. */
export const isPublicFile = (path: string): boolean => /\.(md|svg|png)$/.test(path);

/** Returns the files outside `docs` to which the manual links, also through other pages. */
export async function findLinkedFiles(root: string): Promise<ReadonlySet<string>> {
  const manual = globSync('docs/**/*.md', { cwd: root });
  const pages = manual.map((page) => page.replaceAll('\\', '/'));
  const linked = new Set<string>();

  for (const page of pages) {
    const text = await readFile(join(root, page), 'utf8');
    for (const [, target = ''] of text.matchAll(relativeLinkPattern)) {
      const path = posix.join(posix.dirname(page), target);
      if (linked.has(path) || !shownPattern.test(path) || !(await isFile(join(root, path)))) continue;

      linked.add(path);
      if (path.endsWith('.md')) pages.push(path);
    }
  }
  return linked;
}

async function isFile(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found?.isFile() === true;
}
