/** Scrolls a section to the top and focuses it, so that the keyboard continues from there. */
export function jumpTo(section: HTMLElement | null): void {
  section?.focus({ preventScroll: true });
  section?.scrollIntoView();
}
