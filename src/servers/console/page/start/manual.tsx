import { marked } from 'marked';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Problem } from './problem.tsx';
import { SourceText } from './source-text.tsx';

const projectPrefix = 'project/';

/** Shows a page of the manual that came with this installation, or a file to which it links. */
export function ManualPage({ file }: { readonly file: string }): ReactNode {
  const article = useRef<HTMLElement>(null);
  const [source, setSource] = useState<string>();
  const [problem, setProblem] = useState<string>();
  const path = file.startsWith(projectPrefix) ? file.slice(projectPrefix.length) : `docs/${file}`;

  useEffect(() => {
    const show = async (): Promise<void> => {
      const response = await fetch(addressOf(path));
      if (!response.ok) throw new Error('The manual has no such page.');
      const text = await response.text();
      if (!path.endsWith('.md')) return setSource(text);

      const content = await renderMarkdown(text, path);
      article.current?.replaceChildren(...content.childNodes);
      document.getElementById(location.hash.slice(1))?.scrollIntoView();
    };
    show().catch((error: Error) => setProblem(error.message));
  }, [path]);

  if (problem !== undefined) return <Problem text={problem} />;
  if (source === undefined) return <article key="page" ref={article} className="card manual" />;
  return (
    <article className="card file">
      <h1>{path}</h1>
      <SourceText text={source} />
    </article>
  );
}

/** The address at which the console serves a file of the repository. */
function addressOf(path: string): string {
  return `/manual/${path.startsWith('docs/') ? path.slice('docs/'.length) : projectPrefix + path}`;
}

async function renderMarkdown(text: string, path: string): Promise<HTMLElement> {
  const linkedFiles: readonly string[] = await (await fetch('/api/linked-files')).json();
  const { body } = new DOMParser().parseFromString(await marked.parse(text), 'text/html');
  const base = new URL(`/${path}`, location.href);

  for (const heading of body.querySelectorAll('h1, h2, h3, h4')) heading.id = anchorOf(heading.textContent);
  for (const image of body.querySelectorAll('img')) {
    image.src = addressOf(new URL(image.getAttribute('src') ?? '', base).pathname.slice(1));
  }
  for (const link of body.querySelectorAll('a')) resolveLink(link, base, linkedFiles);
  for (const scrollable of body.querySelectorAll<HTMLElement>('pre, table')) scrollable.tabIndex = 0;
  return body;
}

/** The manual's links use GitHub's anchors. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

/** A link to a file that this visitor may not see becomes its path in the repository. */
function resolveLink(link: HTMLAnchorElement, base: URL, linkedFiles: readonly string[]): void {
  const { origin, pathname, hash } = new URL(link.getAttribute('href') ?? '', base);
  if (origin !== base.origin) return;

  const path = pathname.slice(1);
  const isInManual = path.startsWith('docs/');
  if (!isInManual && !linkedFiles.includes(path)) {
    if (path.endsWith(link.textContent)) link.replaceWith(path);
    else link.replaceWith(...link.childNodes, ` (${path})`);
    return;
  }

  const isShownAsItIs = isInManual ? !path.endsWith('.md') : /\.(svg|png)$/.test(path);
  link.href = isShownAsItIs ? addressOf(path) : `/start${addressOf(path)}${hash}`;
}
