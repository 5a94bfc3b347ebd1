import { checkCausal } from '../check.ts';
import { parseHistory } from './story.ts';

/** Returns the checker's explanation of a history, given in the text form that `parseHistory` reads. */
export function explainHistoryText(story: string): readonly string[] {
  const verdict = checkCausal(parseHistory(story));
  return verdict.ok ? ['consistent'] : verdict.violation.lines;
}
