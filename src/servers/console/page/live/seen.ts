import { observableValue } from './cell.ts';

/**
 * Whether the page is visible. A browser has six HTTP/1.1 connections for all tabs of a console, which
 * background tabs would soon exhaust if they kept theirs open.
 */
export const isPageVisible = observableValue(!document.hidden);

document.addEventListener('visibilitychange', () => isPageVisible.set(!document.hidden));
