/**
 * Deliberate bugs that the platform can inject into any service, to show that drills can fail:
 * - lost-write: some writes are acknowledged but not applied;
 * - stale-read: some reads return an old response;
 * - double-write: some POST requests are executed twice.
 *
 * A system adds its own with `drill.bugs`.
 * @internal
 */
export const builtInBugs = ['lost-write', 'stale-read', 'double-write'] as const;

/** The name of a deliberate bug: a built-in one, or one that a system supplies. */
export type Breakage = string;
