const explanations = {
  operation:
    'This handler gets no `tx`, because its operation has no idempotencyKey. ' +
    'Use `database`, or `database.transaction().execute((tx) => ...)`.',
  effect: 'An `effect` gets no `tx`. Use `database`, or make it a `handle`.',
  step: 'A `.step` gets no `tx`. Use `database`, or make it a `.local` step.',
};

/**
 * Adds the likely cause to the TypeError of a function that mentions `tx` although it runs in no
 * transaction. The context cannot report the mistake itself, because `tx ?? database` is valid.
 */
export function explainMissingTransaction(
  error: unknown,
  code: object,
  kind: keyof typeof explanations,
): void {
  const isOfMissingValue = error instanceof TypeError && error.message.includes('undefined');
  if (!isOfMissingValue || !expectsTransaction(code)) return;

  const { message, stack = '' } = error;
  error.message = `${message}. ${explanations[kind]}`;
  error.stack = stack.replace(message, () => error.message);
}

type Effect = (...parameters: never[]) => unknown;

/** Wraps the `effect` of a job or a consumer, so that its errors pass through `explainMissingTransaction`. */
export function withTransactionHint(effect: Effect | undefined): Effect | undefined {
  if (effect === undefined || !expectsTransaction(effect)) return effect;

  return async (...parameters) => {
    try {
      return await effect(...parameters);
    } catch (error) {
      explainMissingTransaction(error, effect, 'effect');
      throw error;
    }
  };
}

function expectsTransaction(code: object): boolean {
  const source = String(code);
  return /\btx\b/.test(source) && !/\btransaction\(/.test(source);
}
