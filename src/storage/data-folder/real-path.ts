import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** Resolves the symbolic links in a path, whose last parts need not exist yet. */
export function realPathOf(path: string): string {
  if (existsSync(path)) return realpathSync.native(path);

  const parent = dirname(path);
  return parent === path ? path : join(realPathOf(parent), basename(path));
}
