import { marked } from 'marked';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Problem } from './problem.tsx';

/** Shows a page of the manual that came with this installation. */
export function ManualPage({ file }: { readonly file: string }): ReactNode {
  const article = useRef<HTMLElement>(null);
  const [problem, setProblem] = useState<string>();

  useEffect(() => {
    loadManualPage(new URL(`/manual/${file}`, location.href)).then(
      (content) => {
        article.current?.replaceChildren(...content.childNodes);
        document.getElementById(location.hash.slice(1))?.scrollIntoView();
      },
      (error: Error) => setProblem(error.message),
    );
  }, [file]);

  return problem ? <Problem text={problem} /> : <article ref={article} className="card manual" />;
}

async function loadManualPage(source: URL): Promise<HTMLElement> {
  const response = await fetch(source);
  if (!response.ok) throw new Error('The manual has no such page.');
  const { body } = new DOMParser().parseFromString(await marked.parse(await response.text()), 'text/html');

  for (const heading of body.querySelectorAll('h1, h2, h3, h4')) heading.id = anchorOf(heading.textContent);
  for (const image of body.querySelectorAll('img')) {
    image.src = new URL(image.getAttribute('src') ?? '', source).href;
  }
  for (const link of body.querySelectorAll('a')) resolveLink(link, source);
  for (const scrollable of body.querySelectorAll<HTMLElement>('pre, table')) scrollable.tabIndex = 0;
  return body;
}

/** The manual's links use GitHub's anchors. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');

/** Source files are not served, so a link to one becomes its path in the repository. */
function resolveLink(link: HTMLAnchorElement, source: URL): void {
  const { origin, pathname, hash } = new URL(link.getAttribute('href') ?? '', source);
  if (origin !== source.origin) return;

  if (!pathname.startsWith('/manual/')) link.replaceWith(...link.childNodes, ` (${pathname.slice(1)})`);
  else link.href = pathname.endsWith('.md') ? `/start${pathname}${hash}` : pathname;
}
