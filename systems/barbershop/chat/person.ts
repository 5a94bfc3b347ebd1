export interface ChatUser {
  readonly id: number;
  readonly firstName: string;
  readonly lastName: string;
  /** customer, employee or admin */
  readonly userType: string;
  /** Tokens that name another session are invalid. */
  readonly session: number;
}
