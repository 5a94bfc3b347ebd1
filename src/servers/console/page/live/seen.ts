import { cell } from './cell.ts';

/**
 * Whether the page is visible. A browser has six HTTP/1.1 connections for all tabs of a console, which
 * background tabs would soon exhaust if they kept theirs open.
 */
export const isSeen = cell(!document.hidden);

document.addEventListener('visibilitychange', () => isSeen.set(!document.hidden));
