// PGlite is a development dependency of the user's project, so that production does not install it.
import { createRequire } from 'node:module';
import type { Extensions, PGlite } from '@electric-sql/pglite';

export const pglitePackageName = '@electric-sql/pglite';

const extensionNames = [
  'btree_gin',
  'btree_gist',
  'citext',
  'cube',
  'earthdistance',
  'fuzzystrmatch',
  'hstore',
  'intarray',
  'ltree',
  'moddatetime',
  'pg_trgm',
  'pgcrypto',
  'tablefunc',
  'unaccent',
  'uuid_ossp',
];

/** The project lacks PGlite, or has a version without one of the extensions. */
export class MissingPgliteError extends Error {}

const require = createRequire(import.meta.url);

/** Starts an empty PostgreSQL in this process. It throws a `MissingPgliteError` if it is not installed. */
export function startPglite(projectFolder: string): Promise<PGlite> {
  const pglite: { PGlite: typeof PGlite } = require(locate(pglitePackageName, projectFolder));

  const extensions: Extensions = {};
  for (const name of extensionNames)
    extensions[name] = require(locate(`${pglitePackageName}/contrib/${name}`, projectFolder))[name];
  return pglite.PGlite.create({ extensions });
}

function locate(specifier: string, projectFolder: string): string {
  try {
    // A checkout of Holdfast that a project links to has a PGlite of its own.
    return require.resolve(specifier, { paths: [projectFolder, import.meta.dirname] });
  } catch (cause) {
    throw new MissingPgliteError(`${specifier} is not installed`, { cause });
  }
}
