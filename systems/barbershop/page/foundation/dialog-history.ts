/**
 * Each open dialog has an entry in the browser's history, so that Back closes it. A dialog that closes in
 * another way leaves its entry, because `history.back()` is asynchronous, and would cancel a navigation that
 * follows. Such a spare entry is reused by the next dialog or page, and Back skips it.
 */

/** The functions that close the open dialogs, the topmost last. */
const closers: (() => void)[] = [];

/** How many dialogs' entries lie between the page's own entry and the current one, which is included. */
const currentDepth = (): number => history.state?.dialogDepth ?? 0;
const currentEntry = () => ({ href: location.href, depth: currentDepth() });

let lastEntry = currentEntry();

/** Lets Back close a dialog. Call the returned function once the dialog is closed. */
export function closeOnBack(close: () => void): () => void {
  closers.push(close);
  if (currentDepth() < closers.length) history.pushState({ dialogDepth: closers.length }, '');
  lastEntry = currentEntry();

  return () => {
    if (closers.includes(close)) closers.splice(closers.indexOf(close), 1);
  };
}

/** Adds a page to the history. It takes the place of a dialog's entry, to which Back must not return. */
export function enterPage(href: string, { replace = false }: { readonly replace?: boolean }): void {
  if (replace || currentDepth() > 0) history.replaceState(null, '', href);
  else history.pushState(null, '', href);
  lastEntry = currentEntry();
}

addEventListener('popstate', () => {
  const left = lastEntry;
  lastEntry = currentEntry();

  const closing = closers.splice(lastEntry.depth);
  for (const close of closing.reverse()) close();

  const hasLeftSpareEntry =
    closing.length === 0 && left.href === lastEntry.href && left.depth > lastEntry.depth;
  if (hasLeftSpareEntry) history.back();
});
