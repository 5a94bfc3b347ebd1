import { type RefObject, useEffect, useLayoutEffect, useRef } from 'react';
import type { GridLayout } from './layout.ts';

const heightPixelsMin = 320;
const marginPixels = 12;

/** A booking before the opening time adds rows at the top. The hours that are in view stay where they are. */
function useSteadyHours(
  view: RefObject<HTMLElement | null>,
  { fromMinute, toMinute, columns }: GridLayout,
): void {
  const firstDay = columns[0]?.day.starts_at;
  const before = useRef({ firstDay, fromMinute });

  useLayoutEffect(() => {
    const addedMinutes = before.current.firstDay === firstDay ? before.current.fromMinute - fromMinute : 0;
    before.current = { firstDay, fromMinute };
    if (addedMinutes === 0) return;

    const height = view.current?.querySelector('.track')?.clientHeight ?? 0;
    view.current?.scrollBy(0, (height * addedMinutes) / (toMinute - fromMinute));
  }, [view, firstDay, fromMinute, toMinute]);
}

/** Sizes and scrolls the grid. `shown` names its days. */
export function useGridView(view: RefObject<HTMLElement | null>, shown: string, layout: GridLayout): void {
  useSteadyHours(view, layout);

  // The grid ends with the window, because its headings would leave with a page that scrolls.
  useLayoutEffect(() => {
    const element = view.current;
    const main = element?.closest('main');
    if (!element || !main) return;

    const fit = (): void => {
      const top = element.getBoundingClientRect().top - main.getBoundingClientRect().top + main.scrollTop;
      element.style.maxHeight = `${Math.max(heightPixelsMin, main.clientHeight - top - marginPixels)}px`;
    };
    fit();
    const observer = new ResizeObserver(() => requestAnimationFrame(fit));
    for (const each of [main, element.parentElement ?? main]) observer.observe(each);
    return () => observer.disconnect();
  }, [view]);

  // It scrolls to the present when it is opened, and when the user comes back to the page.
  // biome-ignore lint/correctness/useExhaustiveDependencies: other days are scrolled anew.
  useLayoutEffect(() => {
    const scroll = (): void => {
      const element = view.current;
      const now = element?.querySelector<HTMLElement>('.now');
      if (!element || !now) return;

      element.scrollTop = now.offsetTop - element.clientHeight / 4;
      // Lists above the grid can push it off the screen.
      now.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    };
    scroll();
    document.addEventListener('visibilitychange', scroll);
    return () => document.removeEventListener('visibilitychange', scroll);
  }, [view, shown]);

  // Safari lets a drag prevent scrolling only if such a listener was there before the touch began.
  useEffect(() => {
    const listening = new AbortController();
    view.current?.addEventListener('touchmove', () => {}, { passive: false, signal: listening.signal });
    return () => listening.abort();
  }, [view]);
}
