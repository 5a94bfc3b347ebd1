import { existsSync, globSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';

export function findProgram(name: string, path: string): string | undefined {
  const folders = path.split(delimiter).flatMap((folder) => (folder === '' ? [] : resolve(folder)));
  // Debian, Red Hat, Homebrew (Apple silicon and Intel) and Postgres.app keep PostgreSQL's server
  // programs out of PATH.
  const packaged = globSync([
    '/usr/lib/postgresql/*/bin',
    '/usr/pgsql-*/bin',
    '/opt/homebrew/opt/postgresql@*/bin',
    '/usr/local/opt/postgresql@*/bin',
    '/Applications/Postgres.app/Contents/Versions/*/bin',
  ]);
  packaged.sort((one, other) => other.localeCompare(one, 'en', { numeric: true }));
  return [...folders, ...packaged].map((folder) => join(folder, name)).find((file) => existsSync(file));
}
