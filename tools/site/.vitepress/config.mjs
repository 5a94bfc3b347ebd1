import fs from 'node:fs';
import path from 'node:path';
import { defineConfig } from 'vitepress';
import llms from 'vitepress-plugin-llms';
import { slugOf } from '../../tidy/markdown.ts';

const pages = path.resolve(import.meta.dirname, '../dist/pages');
const read = (file) => fs.readFileSync(path.join(pages, file), 'utf8');
const itemOf = (file, text = /^# (.*)/m.exec(read(file))[1]) => ({ text, link: `/${file}` });

/** The manual's index is its navigation: a group for each heading, with the pages that it links to. */
function manualGroups() {
  const listed = new Set();
  const pagesOf = (text) =>
    [...text.matchAll(/\]\(\.\/([^)#]+\.md)/g)]
      .filter(([, file]) => !listed.has(file) && listed.add(file))
      .map(([, file]) => itemOf(file));
  const groupOf = (text, items) => ({ text: text.split('\n', 1)[0], collapsed: false, items });

  const [, ...parts] = read('index.md').split('\n## ');
  return parts.map((part) => {
    const [introduction, ...sections] = part.split('\n### ');
    const groups = sections.map((section) => groupOf(section, pagesOf(section)));
    return groupOf(part, [...groups, ...pagesOf(introduction)]);
  });
}

function apiGroups() {
  return ['holdfast', 'holdfast/testing', 'holdfast/client'].map((name) => ({
    text: name,
    collapsed: false,
    items: fs
      .globSync(`api/${name}/{functions,variables,classes,interfaces,type-aliases}/*.md`, { cwd: pages })
      .map((file) => itemOf(file, path.basename(file, '.md')))
      .sort((a, b) => a.text.localeCompare(b.text)),
  }));
}

export default defineConfig({
  title: 'Holdfast',
  description: 'A TypeScript platform for services that keep working when parts of them fail.',
  srcDir: pages,
  cacheDir: 'dist/cache',
  // A placeholder such as `{id}` in the text is not an attribute, and headings get GitHub's anchors.
  markdown: { attrs: { disable: true }, anchor: { slugify: slugOf } },
  ignoreDeadLinks: 'localhostLinks',
  vite: {
    plugins: [llms({ excludeIndexPage: false, ignoreFiles: ['project/**', 'decisions/**'] })],
    build: { chunkSizeWarningLimit: 2_000 },
  },
  themeConfig: {
    search: { provider: 'local' },
    nav: [
      { text: 'Tutorial', link: '/guides/tutorial' },
      { text: 'Manual', link: '/' },
      { text: 'API', link: '/api/' },
      { text: 'Changelog', link: '/project/CHANGELOG' },
    ],
    sidebar: { '/': manualGroups(), '/api/': apiGroups() },
  },
});
