import { observableValue } from './cell.ts';

/**
 * Whether the page is visible. Hidden tabs close their connections, because a browser allows only six
 * HTTP/1.1 connections for all tabs of a console.
 */
export const isPageVisible = observableValue(!document.hidden);

document.addEventListener('visibilitychange', () => isPageVisible.set(!document.hidden));
