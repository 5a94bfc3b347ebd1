/**
 * Checks out an older release of a project, reads what it declares, and finds the current release's breaking
 * changes.
 */

export { checkOutRelease } from './checkout.ts';
export type { ReleaseChange } from './compare/change.ts';
export { compareReleases } from './compare/releases.ts';
export { readReleaseDeclarations } from './declarations/read.ts';
export type { DeclaredRelease } from './declarations/wire.ts';
export { MissingPgliteError, pglitePackageName } from './scratch/pglite.ts';
