import { join, relative, sep } from 'node:path';

export const isInside = (folder: string, file: string): boolean => file.startsWith(join(folder, sep));

/** A path inside `root` is stored relative to it, so that the folder can be moved or copied. */
export const storedPathOf = (root: string, path: string): string =>
  isInside(root, path) ? relative(root, path) : path;
