import { resolve, sep } from 'node:path';
import { limits } from '../limits.ts';
import { type ProgramSandbox, runInVirtualThread } from '../process.ts';
import { FileSystemOverlay } from './overlay.ts';

const mayBePath = (text: string): boolean =>
  text.length <= limits.pathLengthMax && (text.includes('/') || text.includes(sep));

const isPlainData = (value: unknown): value is object =>
  Array.isArray(value) ||
  (typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype);

/**
 * An addon bypasses `node:fs`, so the paths in its arguments have to lead to the scratch folder if the
 * program wrote there. An argument without such a path keeps its identity.
 */
export function withScratchPaths(
  args: readonly unknown[],
  { workingFolder, scratchFolder }: Pick<ProgramSandbox, 'workingFolder' | 'scratchFolder'>,
): unknown[] {
  const overlay = new FileSystemOverlay(scratchFolder);

  const redirect = (value: unknown, depth: number): unknown => {
    if (typeof value === 'string' && mayBePath(value))
      return overlay.toScratchOnly(resolve(workingFolder, value)) ?? value;
    if (!isPlainData(value) || depth === limits.addonArgumentDepthMax) return value;

    const changes = Object.entries(value).flatMap(([key, item]) => {
      const redirected = redirect(item, depth + 1);
      return Object.is(redirected, item) ? [] : [[key, redirected]];
    });
    if (changes.length === 0) return value;
    return Object.assign(Array.isArray(value) ? [] : {}, value, Object.fromEntries(changes));
  };
  return runInVirtualThread(undefined, () => args.map((arg) => redirect(arg, 0)));
}
