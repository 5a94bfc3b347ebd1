/** A test fixture that must be closed. */
export interface Closable {
  close?(): void | Promise<void>;
}

/** Wraps tests so that each gets a fresh fixture, which is closed however the test ends. */
export function createFixtureTestWrapper<Stage extends Closable>(
  make: () => Stage | Promise<Stage>,
): (play: (stage: Stage) => Promise<void>) => () => Promise<void> {
  return (play) => async () => {
    const stage = await make();
    try {
      await play(stage);
    } finally {
      await stage.close?.();
    }
  };
}
