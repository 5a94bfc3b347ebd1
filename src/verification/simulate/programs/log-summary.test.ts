import { expect, it } from 'vitest';
import { logSummaryOf } from './log-summary.ts';

it.each([
  ['leaves out the stack', 'Error: No stock\n    at buy (shop.js:3:9)', 'Error: No stock'],
  ['continues after a level on its own line', 'error:\nNo stock\n    at buy', 'error: No stock'],
  ['continues after each heading', 'Error: \r\nIn buy():\n\n  No stock', 'Error: In buy(): No stock'],
  ['ignores a colon on a later line', 'No stock\nCause:\nsold out', 'No stock'],
  ['keeps a heading that nothing follows', 'error:', 'error:'],
])('the summary of a logged message %s', (_, message, summary) => {
  expect(logSummaryOf(message)).toBe(summary);
});
