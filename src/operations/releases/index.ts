/** An older release of a project: a copy of it, what it declares, and what the current one breaks of that. */

export { checkOutRelease } from './checkout.ts';
export type { ReleaseChange } from './compare/change.ts';
export { compareReleases } from './compare/releases.ts';
export { readRelease } from './declarations/read.ts';
