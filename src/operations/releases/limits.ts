export const limits = {
  /** How long a service's program may take to reach `runService`. */
  readMsMax: 60_000,
  /** Characters of a program's error output that are kept. */
  errorLengthMax: 2_000,
  /** The maximum number of changed packages that a warning lists. */
  dependenciesListedMax: 8,
  /** Characters of a statement or a definition that a change quotes. */
  excerptLengthMax: 160,
  /** How many missing roles, schemas or types are made up for in one statement. */
  standInsMax: 20,
} as const;
