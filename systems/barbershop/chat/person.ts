export interface ChatUser {
  readonly id: number;
  readonly firstName: string;
  readonly lastName: string;
  /** The user's type: `customer`, `employee` or `admin`. */
  readonly userType: string;
  /** Tokens that name another session are invalid. */
  readonly session: number;
}
