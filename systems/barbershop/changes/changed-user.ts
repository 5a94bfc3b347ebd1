/** A changed user, as authen reports it to services that store user data. */
export interface ChangedUser {
  readonly id: number;
  /** The new session number, which increases with every change. It is null for a deleted user. */
  readonly session: number | null;
  /** The position in the feed, unique and increasing. It is Unix time in ms, or later after a clock jump. */
  readonly at: number;
  /** Tokens issued up to this time are invalid. Milliseconds since 1970. */
  readonly untilMs: number;
  /** Set for a deleted user of a managed shop, of whom no trace may stay in the files. */
  readonly needsScrub?: boolean;
}
