/** The default timeouts of all tests. They only catch a hang, even on an overloaded machine. */
export const hangTimeouts = { testMs: 180_000, pollMs: 60_000 };
