import { defineCommand } from './define.ts';
import { deleteSavedCausalToken, readSavedCausalToken } from './token-file.ts';

/**
 * `holdfast kvs token`: prints the saved causal token, for use in `curl -H "causal-metadata: $(npx holdfast
 * kvs token)"`.
 */
export const causalTokenCommand = defineCommand({
  name: 'token',
  summary: 'show the causal metadata that the next command sends; --fresh forgets it',
  usage: '[--fresh]',
  options: ['fresh'],
  wordCounts: [0],
  async run(context, { fresh }) {
    if (fresh) deleteSavedCausalToken(context.dataFolder);
    else context.print(readSavedCausalToken(context.dataFolder));
    return 0;
  },
});
