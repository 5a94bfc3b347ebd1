/** What an instance does with a request once it has read it. */
export type TestInstanceBehaviour =
  | { readonly does: 'answer'; readonly status: number; readonly delayMs: number }
  /** Closes the connection with a reset. */
  | { readonly does: 'reset' };

export function fixedResponseBehaviour(status: number, delayMs: number): TestInstanceBehaviour {
  return { does: 'answer', status, delayMs };
}
