/** A changed user, as authen reports it to services that store user data. */
export interface ChangedUser {
  readonly id: number;
  /** Higher than before, whatever has changed; null for a user who is gone. */
  readonly session: number | null;
  /** In ms since 1970, or ahead as a clock once was. No two have the same, and a later one has a higher. */
  readonly at: number;
  /** Tokens issued up to this time are invalid. Milliseconds since 1970. */
  readonly untilMs: number;
}
