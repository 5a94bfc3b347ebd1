/** The environment of an acceptance suite: how time passes, and how it cleans up. */
export interface Stage {
  /**
   * Advances time until `condition` holds: the real host waits, and the simulator runs virtual time. Rejects
   * with `what` in the message after a bounded time.
   */
  until(condition: () => boolean, what: string): Promise<void>;
  close?(): void | Promise<void>;
}

export type MakeStage<S extends Stage> = () => S | Promise<S>;

/** Polls a condition in real time, for at most 20 s. */
export async function untilReal(condition: () => boolean, what: string): Promise<void> {
  const endMs = performance.now() + 20_000;
  while (!condition()) {
    if (performance.now() > endMs) throw new Error(`Waited 20 s in vain: ${what}.`);
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
}

/** Runs a test's body in a fresh test environment. */
export function withTestEnvironment<S extends Stage>(
  make: MakeStage<S>,
  body: (stage: S) => Promise<void>,
): () => Promise<void> {
  return async () => {
    const stage = await make();
    try {
      await body(stage);
    } finally {
      await stage.close?.();
    }
  };
}
