/** Returns the first line of a logged message. A line that ends with a colon continues on the next one. */
export function logSummaryOf(message: string): string {
  const [summary = ''] = message.replace(/:[ \t\r]*\n\s*/g, ': ').split('\n', 1);
  return summary;
}
