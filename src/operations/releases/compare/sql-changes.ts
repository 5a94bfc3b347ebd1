import { limits } from '../limits.ts';
import { breakingChange, type ReleaseChange } from './change.ts';

export const removeLater =
  'Keep it, and add any replacement beside it. Remove it in a release after the last one that uses it.';

export const checkOldCode =
  'Check that the old release works with this, or run `holdfast simulate --from`.';

export const droppedChange = (id: string): ReleaseChange =>
  breakingChange(id, 'It is dropped or renamed, and old instances may still use it.', removeLater);

/** Users keep ids in `--accept`, so this form must not change. */
export const idPartOf = (name: string): string => name.toLowerCase().replaceAll(/\s/g, '_');

export function excerptOf(sql: string): string {
  const line = sql.trim().replaceAll(/\s+/g, ' ');
  return line.length > limits.excerptLengthMax ? `${line.slice(0, limits.excerptLengthMax)} ...` : line;
}
