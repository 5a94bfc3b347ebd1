import { checkCausal } from '../check.ts';
import { parseCausalHistoryShorthand } from './story.ts';

/**
 * Returns the checker's explanation of a history, given in the text form that `parseCausalHistoryShorthand`
 * reads.
 */
export function explainCausalHistoryShorthand(story: string): readonly string[] {
  const verdict = checkCausal(parseCausalHistoryShorthand(story));
  return verdict.ok ? ['consistent'] : verdict.violation.lines;
}
