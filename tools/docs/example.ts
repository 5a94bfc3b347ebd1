import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { nodeOutput, TestFolder } from '../../src/application/service/testing/index.ts';

const root = path.resolve(import.meta.dirname, '../..');

/** Returns the text of a page in docs/ under a heading, or the text before the first heading. */
export function readDocsSection(page: string, heading = ''): string {
  const sections = readFileSync(path.join(root, `docs/${page}.md`), 'utf8').split('\n## ');
  return sections.find((section) => section.startsWith(heading)) ?? '';
}

/** Writes the files of a section's example into a new project. `main` is the last of them. */
export function writeDocsExampleProject(section: string): { main: string; remove(): Promise<void> } {
  const project = new TestFolder();
  project.linkPackages('holdfast', 'zod', 'ws');
  project.write('package.json', { type: 'module' });

  let main = '';
  for (const [, name = '', code = ''] of section.matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)) {
    main = project.write(name, code);
  }
  return { main, remove: () => project.close() };
}

/** Runs a section's example, and expects it to print the section's `text` block. */
export async function expectDocsExampleOutput(
  section: string,
  variables: Record<string, string> = {},
): Promise<void> {
  const { main, remove } = writeDocsExampleProject(section);
  onTestFinished(remove);
  const stdout = await nodeOutput([main], { cwd: path.dirname(main), env: variables, timeoutMs: 60_000 });
  expect(stdout).toBe(/```text\n(.*?)```/s.exec(section)?.[1]);
}
